// SPDX-License-Identifier: MPL-2.0
#include "core/server/event_parts.h"

#include <map>
#include <utility>

namespace core::server {
namespace {

std::vector<model::Event> parts_of_evals(model::EvalsUpdated event) {
  std::vector<model::Event> out;
  model::EvalsUpdated part;
  for (auto& eval : event.evals) {
    if (part.evals.size() == kEvalsInPart) out.emplace_back(std::exchange(part, {}));
    part.evals.push_back(std::move(eval));
  }
  out.emplace_back(std::move(part));
  return out;
}

std::vector<model::Event> parts_of_nodes(model::NodeStatusChanged event) {
  std::map<NodeId, std::vector<model::Evaluation>> of_node;
  for (auto& eval : event.evals) of_node[eval.node_id].push_back(std::move(eval));
  std::vector<model::Event> out;
  model::NodeStatusChanged part;
  for (auto& change : event.nodes) {
    if (part.evals.size() >= kEvalsInPart) out.emplace_back(std::exchange(part, {}));
    if (auto own = of_node.extract(change.node))
      for (auto& eval : own.mapped()) part.evals.push_back(std::move(eval));
    part.nodes.push_back(std::move(change));
  }
  for (auto& [node, others] : of_node)
    for (auto& eval : others) part.evals.push_back(std::move(eval));
  out.emplace_back(std::move(part));
  return out;
}

}  // namespace

std::vector<model::Event> in_parts(model::Event event) {
  if (auto* evals = event.get_if<model::EvalsUpdated>();
      evals != nullptr && evals->evals.size() > kEvalsInPart)
    return parts_of_evals(std::move(*evals));
  if (auto* nodes = event.get_if<model::NodeStatusChanged>();
      nodes != nullptr && nodes->evals.size() > kEvalsInPart)
    return parts_of_nodes(std::move(*nodes));
  std::vector<model::Event> out;
  out.push_back(std::move(event));
  return out;
}

}  // namespace core::server
