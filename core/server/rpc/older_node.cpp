// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/older_node.h"

#include "core/api/older_words.h"
#include "core/model/settings/cluster_level.h"

namespace core::server {

// ListProblems names the level of its reader itself.
std::string known_to_sender(const model::StateView& view, const Query& query, std::string json) {
  if (!query.is<GetNode, GetJobHealth>()) return json;
  const auto sender = view.node(query.sender.node);
  if (!sender) return json;
  const std::string id(query.id());
  const auto path = query.is<GetNode>() ? "/v1/node/" + id : "/v1/job/" + id + "/health";
  auto known = api::with_known_words(path, model::node_level(*sender), json);
  return known ? std::move(*known) : std::move(json);
}

}  // namespace core::server
