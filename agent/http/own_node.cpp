// SPDX-License-Identifier: MPL-2.0
#include "agent/http/own_node.h"

#include <utility>

#include "agent/http/other_node.h"
#include "agent/http/routes.h"

namespace agent::http {
void with_alloc(const Call& call, const AllocHandler& handle) {
  const core::AllocId id{call.id()};
  auto* own = call.api().own_node;
  if (const auto alloc = own == nullptr ? nullptr : own->node.alloc(id)) return handle(call, *own, alloc);
  pass_to_node(call, core::server::ObjectKind::alloc, id.text);
}

void with_node(const Call& call, std::function<void(const Call&, OwnNode&)> handle) {
  with_node(call, "", std::move(handle));
}

void with_node(const Call& call, const std::string& node, std::function<void(const Call&, OwnNode&)> handle) {
  auto* own = call.api().own_node;
  const auto given = node.empty() ? std::string(call.request().query.get("node_id").value_or("")) : node;
  if (own != nullptr && (given.empty() || given == own->node.node().id.text)) return handle(call, *own);
  if (given.empty())
    return call.fail(400,
                     "No local Node and node_id not provided: this agent is not a client, so the request "
                     "must name a node");
  resolve(call.with_id(given), core::server::ObjectKind::node,
          [own, handle = std::move(handle)](const Call& found) {
            if (own != nullptr && found.id() == own->node.node().id.text) return handle(found, *own);
            pass_to_node(found, core::server::ObjectKind::node, found.id());
          });
}

}  // namespace agent::http
