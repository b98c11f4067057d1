// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

TEST_CASE("a command from before the last release is told to upgrade", "[http][level]") {
  test::HttpRig rig;
  rig.gateway.answers[test::kKind<test::cs::GetNode>] = "{}";
  // A plain read of one object takes a shorter way.
  const std::string parameters = GENERATE("", "?pretty=1");
  const auto ask = [&](const std::string& level) {
    net::http::Outgoing request{.method = net::http::Method::get,
                                .target = "/v1/node/0b1f7a52-6c3e-4d09-8a41-52f0c9d7e613" + parameters};
    if (!level.empty()) request.headers.add("X-Nomad-Feature-Level", level);
    return rig.http.try_call(std::move(request)).value();
  };
  const auto refused = ask("5");
  CHECK(refused.status == 400);
  CHECK_THAT(refused.body.text(),
             Catch::Contains("a command of release 0.5") && Catch::Contains("upgrade the nomad command"));
  CHECK(ask("five").status == 400);
  CHECK(ask(to_string(core::kOldestLevel)).status == 200);
  CHECK(ask("99").status == 200);
  CHECK(ask("").status == 200);
}
