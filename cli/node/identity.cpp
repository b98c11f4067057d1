// SPDX-License-Identifier: MPL-2.0
// The identity of a node.
#include "cli/call.h"
#include "cli/commands.h"

namespace cli {
namespace {

struct NodeClaims {
  std::map<std::string, std::string> claims;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Claims", &NodeClaims::claims);
  }
};

core::Result<int> get_node_identity(Call& call) {
  constexpr auto kFailing = "Error requesting node identity";
  TRY(const auto node, call.resolve(kFailing, kNodes));
  TRY(const auto reply, call.get(kFailing, "/v1/client/identity", {{"node_id", node}}));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto identity, call.shown<NodeClaims>(kFailing, reply.body.root()));
  std::vector<Row> rows{{"Claim Key", "Claim Value"}};
  for (const auto& [key, value] : identity.claims) rows.push_back({key, value});
  call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<int> renew_node_identity(Call& call) {
  constexpr auto kFailing = "Error requesting node identity renewal";
  TRY(const auto node, call.resolve(kFailing, kNodes));
  TRY(call.put(kFailing, "/v1/client/identity/renew", "", {{"node_id", node}}));
  call.out("The identity of node \"" + call.id(node) + "\" does not expire: there is nothing to renew");
  return 0;
}

}  // namespace

Commands node_identity_commands() {
  return {{{"node identity get", "Shows the claims of a node's identity", {"node"}, {kJson, kTemplate}},
           get_node_identity},
          {{"node identity renew",
            "Asks a node to renew its identity",
            {"node"},
            {},
            "Checks that a node responds, and renews nothing: a node proves its identity with a secret that "
            "does not expire."},
           renew_node_identity}};
}

}  // namespace cli
