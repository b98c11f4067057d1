// SPDX-License-Identifier: MPL-2.0
// What access control adds to a request with a known token: a lookup among the cached tokens, and the
// decision.
#include <catch2/catch.hpp>

#include <chrono>
#include <unordered_map>

#include "agent/http/rights.h"
#include "core/base/rng.h"
#include "tests/bench/table.h"

TEST_CASE("the rights of a request", "[rights]") {
  core::acl::Report report;
  for (int team = 0; team < 10; ++team)
    report.policies.emplace_back().rules =
        "namespace \"team-" + std::to_string(team) + "-*\" { policy = \"write\" }";
  core::Rng rng(1);
  std::unordered_map<std::string, core::acl::IdentityPtr> known;
  std::vector<std::string> secrets;
  while (secrets.size() < 1000)
    known.emplace(secrets.emplace_back(core::make_uuid(rng)), core::acl::identify(report));
  constexpr std::size_t kRequests = 1'000'000;
  for (int round = 0; round < bench::rounds(); ++round) {
    std::size_t allowed = 0;
    const auto begun = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < kRequests; ++i) {
      const auto& secret = secrets[i % secrets.size()];
      allowed += may({secret, known.at(secret)}, agent::http::Right::read_job, "team-7-shop");
    }
    const std::chrono::duration<double, std::micro> took = std::chrono::steady_clock::now() - begun;
    REQUIRE(allowed == kRequests);
    bench::row("rights of a request: 1,000 tokens, each with 10 patterns of namespaces",
               took.count() / kRequests, "us");
  }
  bench::print_rows();
}
