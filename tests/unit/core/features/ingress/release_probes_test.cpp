// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/release/evidence.h"
#include "core/features/ingress/release/probes.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

namespace {

TEST_CASE("a probe resolves the dots of a Location as a browser does") {
  const auto [location, path] =
      GENERATE(table<std::string, std::string>({{"./login", "/api/b/login"},
                                                {"../login?to=../x", "/api/login?to=../x"},
                                                {".", "/api/b/"},
                                                {"..", "/api/"},
                                                {"/../api//x/", "/api//x/"},
                                                {"../../admin", ""}}));
  const ingress::Probe probe{.address = "own", .host = "a.test", .root = "/api", .path = "/api/b/c"};
  CHECK(ingress::redirected(probe, location).value_or(ingress::Probe{}).path == path);
}

TEST_CASE("501 fails a probe unless the old instance lacks GET too") {
  const ingress::ProbeResults lacking{{.name = "a.test/", .status = 501}};
  CHECK_FALSE(ingress::is_flawless(lacking));
  CHECK(ingress::worst_fault(lacking, {{.name = "a.test/", .status = 200}}));
  CHECK_FALSE(ingress::worst_fault(lacking, lacking));
}

}  // namespace
