// SPDX-License-Identifier: MPL-2.0
// What a node does with the proof that it gets in place of a token.
#include <catch2/catch.hpp>

#include "tests/unit/agent/http/rig.h"

using namespace test;

namespace {

constexpr const char* kProven = "/v1/client/metadata";

// Every lookup gives a new identity, as it does on a real agent.
struct ProvenGateway : FakeGateway {
  void identify(std::string_view, net::uv::Done<core::acl::IdentityPtr> done) override {
    core::acl::Report report;
    report.manages = true;
    report.proof = core::acl::scope_of(node, "GET", kProven, "");
    last = core::acl::identify(report);
    done(keeps ? last : std::exchange(last, nullptr));
    if (keeps) kept.push_back(last);
  }
  core::NodeId node{"n1"};
  bool keeps = false;  // as if the request were still being served
  core::acl::IdentityPtr last;
  std::vector<core::acl::IdentityPtr> kept;
};

struct ProofRig {
  explicit ProofRig(bool with_node = true) {
    api.self.region = "global";
    api.self.server = true;
    api.acl = true;
    if (with_node) api.own_node = &own;
  }
  int status(const std::string& target) {
    net::http::Outgoing request{.target = target};
    request.headers.add("X-Nomad-Token", "proof.1234.a");
    return http.try_call(std::move(request)).value().status;
  }

  ProvenGateway gateway;
  FakeNode node;
  support::HttpLoopback http{[this](net::http::Request request, net::http::Responder responder) {
    router.dispatch(std::move(request), std::move(responder));
  }};
  agent::http::Streams streams{http.t.loop};
  agent::http::OwnNode own{http.t.loop, node, streams.worker};
  agent::http::Api api{.gateway = gateway, .self = {}, .streams = streams, .extra_headers = {}};
  net::http::Router router = agent::http::routes(api);
};

}  // namespace

TEST_CASE("a proof opens its own request and no other", "[http][proof]") {
  ProofRig rig;
  CHECK(rig.status(kProven) == 200);
  for (const auto* other :
       {"/v1/client/metadata?pretty", "/v1/client/fs/ls/a1", "/v1/jobs", "/v1/acl/token/self"})
    CHECK(rig.status(other) == 403);
}

TEST_CASE("a proof is refused by other nodes and by servers without a node", "[http][proof]") {
  ProofRig other;
  other.gateway.node.text = "n2";
  CHECK(other.status(kProven) == 403);
  CHECK(ProofRig(false).status(kProven) == 403);
}

TEST_CASE("a proof is refused while its request is being served", "[http][proof]") {
  ProofRig rig;
  rig.gateway.keeps = true;
  CHECK(rig.status(kProven) == 200);
  CHECK(rig.status(kProven) == 403);
}
