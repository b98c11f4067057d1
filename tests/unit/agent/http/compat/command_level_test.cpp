// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

TEST_CASE("only a command of an earlier release loses the words that it does not know", "[http][level]") {
  using Lines = std::map<std::string, std::string>;
  test::HttpRig rig;
  rig.gateway.answers[test::kKind<test::cs::GetNode>] =
      R"({"Conditions":[{"Kind":"resolver"},{"Kind":"later"}]})";
  // With the headers of a command of release 0.4, unless `lines` has others.
  const auto conditions = [&](Lines lines) {
    net::http::Outgoing request{.method = net::http::Method::get,
                                .target = "/v1/node/0b1f7a52-6c3e-4d09-8a41-52f0c9d7e613"};
    lines.insert({{"Accept", "application/json"}, {"Connection", "close"}});
    for (const auto& [name, value] : lines) request.headers.add(name, value);
    const auto answer = core::json::parse(rig.http.try_call(std::move(request)).value().body.text());
    return answer->root().find("Conditions").value.size();
  };
  CHECK(conditions({}) == 0);
  CHECK(conditions({{"X-Forwarded-For", "192.0.2.1"}, {"Accept-Encoding", "gzip"}}) == 0);
  CHECK(conditions({{"X-Nomad-Feature-Level", "5"}}) == 1);
  CHECK(conditions({{"X-Nomad-Feature-Level", "6"}}) == 2);
  CHECK(conditions({{"User-Agent", "curl/7.88.1"}}) == 2);
  CHECK(conditions({{"Accept-Encoding", "identity"}}) == 2);
  CHECK(conditions({{"Accept", "*/*"}}) == 2);
  CHECK(conditions({{"Connection", "keep-alive"}}) == 2);
}
