// SPDX-License-Identifier: MPL-2.0
// /v1/client/identity: whom a node says it is. Nodes prove that with a secret of their own, which does not
// expire: the claims have no times, and there is nothing to renew.
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/json_members.h"
#include "core/model/job/identity.h"

namespace agent::http {
namespace {

struct RenewBody {
  std::string node;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &RenewBody::node);
  }
};

std::string claims_json(const core::model::Node& node, const std::string& region) {
  core::json::Writer w;
  {
    core::JsonMembers out(w);
    core::JsonMembers claims(out.under("Claims"));
    claims.add("aud", std::string(core::model::kOwnAudience))
        .add("sub", "node:" + region + ":" + node.node_pool + ":" + node.id.text + ":default")
        .add("nomad_node_id", node.id)
        .add("nomad_node_datacenter", node.datacenter)
        .add("nomad_node_pool", node.node_pool);
    if (!node.node_class.empty()) claims.add("nomad_node_class", node.node_class);
  }
  return w.take();
}

}  // namespace

void read_node_identity(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) {
    call.ok(claims_json(own.node.node(), call.api().self.region));
  });
}

void renew_node_identity(const Call& asked) {
  RenewBody body;
  if (!asked.request().body.empty()) {
    auto given = body_as<RenewBody>(asked);
    if (!given.ok()) return asked.fail(given.error());
    body = std::move(*given);
  }
  with_node(asked, body.node, [](const Call& call, OwnNode&) { call.ok("{}"); });
}

void introduce_node(const Call& call) {
  call.fail(501,
            "node introduction tokens are not supported: nodes join with the cluster's key (client.rpc_key)");
}

}  // namespace agent::http
