// SPDX-License-Identifier: MPL-2.0
// A lego that sleeps at the CA's rate limit instead of ending.
#include "core/features/ingress/client/order_reports.h"
#include "core/features/ingress/orders.h"
#include "core/features/ingress/report.h"
#include "tests/unit/core/features/ingress/scene.h"

using namespace test::ingress_scene;

TEST_CASE("a running lego is reported once its rate limit has lasted for two checks", "[ingress]") {
  using Reports = client::OrderReports;
  Reports reports;
  CHECK(reports.step(Reports::Seen{AllocId{"lego"}}, {}).started.empty());
  const auto check = [&](bool limited) {
    const Reports::Now now{reports.next_deadline().value(), {}};
    const auto call = reports.step(Reports::Wake{}, now).started.at(0);
    REQUIRE(std::holds_alternative<Reports::Check>(call.request));
    return reports.step(Reports::Replied{call.id, {Reports::Checked{limited}}}, now).started;
  };
  for (const bool limited : {false, true, false, true}) CHECK(check(limited).empty());
  CHECK(std::holds_alternative<Reports::Send>(check(true).at(0).request));
  for (const auto stage : {Reports::Stage::running, Reports::Stage::ended})
    CHECK(reports.step(Reports::Seen{AllocId{"lego"}, stage}, {}).started.empty());
  CHECK_FALSE(reports.next_deadline());
}

TEST_CASE("the problem of a rate limit advises to wait for the CA's time", "[ingress]") {
  const std::string output =
      "2027/01/15 08:00:00 [WARN] retry: acme: error: 429 :: urn:ietf:params:acme:error:rateLimited :: the "
      "quota is "
      "used up, retry after 2027-01-15 11:00:00 UTC\n";
  CHECK(ingress::ends_with_rate_limit(output));
  CHECK_FALSE(
      ingress::ends_with_rate_limit(output + "2027/01/15 08:00:02 [INFO] acme: Trying to solve HTTP-01\n"));
  IngressScene scene;
  scene.ask_for_shop();
  scene.end_order({}, output);
  const auto problem = ingress::problems_of(scene.state, scene.wall).at(0).problem;
  CHECK_THAT(problem.detail, Catch::StartsWith("a rate limit is reached"));
  CHECK_THAT(problem.remedy, Catch::StartsWith("Wait: the CA refuses orders until 2027-01-15T11:00:00Z"));
}
