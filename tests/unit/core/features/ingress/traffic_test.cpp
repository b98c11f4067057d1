// SPDX-License-Identifier: MPL-2.0
// Reading a proxy, and the judge's cases that the simulator does not have.
#include "core/features/ingress/traffic/judge.h"
#include "core/features/ingress/traffic/reading.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

TEST_CASE("a proxy's metrics and log are read by route", "[ingress]") {
  const usage::RouteKey route{"default", "{{ job", "https://shop"};
  ingress::ProxyTexts texts{
      .rejected = R"([{"name":"r@file","error":["bad range"]}])",
      .routes = ingress::routes_file({"{}", {{route, {.routers = {"r"}}}}}),
      .log =
          "cut off}\n"
          R"({"RequestMethod":"GET","RouterName":"r@file","ServiceAddr":"a","DownstreamStatus":502})"};
  CHECK(texts.routes.find("{{") == std::string::npos);
  for (const auto& [code, protocol] :
       {std::pair{"200", "http"}, {"499", "http"}, {"500", "http"}, {"499", "websocket"}})
    for (const char* bucket : {R"(0.1"} 2)", R"(+Inf"} 3e+00)"})
      texts.metrics += std::string("traefik_router_request_duration_seconds_bucket{code=\"") + code +
                       R"(",protocol=")" + protocol + R"(",router="r@file",le=")" + bucket + "\n";
  const auto sample = ingress::read_proxy(texts).value().at("r");
  CHECK(sample.route == route);
  CHECK(to_compact_json(sample.traffic) ==
        R"({"Requests":12,"Refused":5,"Errors":3,"Abandoned":1,"Latency":[0,0,6,0,0,0,0,3]})");
  CHECK(sample.traffic.percentile(0.5) == "<100ms");
  CHECK(sample.traffic.percentile(0.95) == ">10s");
  CHECK(sample.instances.at("a").unavailable == 1);
  CHECK(sample.rejection == "bad range");
}

TEST_CASE("one failing request a minute is a problem, unless the site is still starting", "[ingress]") {
  const bool first_start = GENERATE(false, true);
  const std::uint64_t unavailable = GENERATE(0, 1);
  ingress::TrafficJudge judge;
  // The first verdict waits until all proxies have had time to report.
  const auto cause = [&](const char* instance, Duration at) {
    return judge.judge({}, {{instance}, first_start}, Instant(at + 10s)).value().cause;
  };
  CHECK_FALSE(judge.judge({}, {{"a"}}, {}));
  for (const auto at : {1min, 2min, 3min}) {
    judge.note({.traffic = {.requests = 1, .errors = 1, .unavailable = unavailable}}, Instant(at));
    CHECK((cause("a", at) == health::CauseKind::requests_failing) ==
          (at == 3min && !(first_start && unavailable == 1)));
  }
  // A new instance is no evidence, but its answers are.
  const auto before = cause("a", 3min);
  CHECK(cause("its replacement", 3min) == before);
  judge.note({.traffic = {.requests = 3}}, Instant(4min));
  CHECK(cause("its replacement", 4min) == health::CauseKind::none);
}
