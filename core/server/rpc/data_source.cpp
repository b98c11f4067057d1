// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/data_source.h"

#include "core/base/digests/digest.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/node/advertised.h"

namespace core::server {

DataSources data_sources(const std::vector<model::AllocPtr>& allocs, const model::StateView& view) {
  DataSources out;
  for (const auto& alloc : allocs) {
    if (!model::disk_migrates(*alloc)) continue;
    const auto previous = model::data_holder(*alloc, view);
    if (!previous || (previous->id == *alloc->previous_allocation && previous->node_id == alloc->node_id))
      continue;
    const auto node = view.node(previous->node_id);
    out.sources.push_back({alloc->id, previous->id, (speaks_https(*node) ? "https://" : "") + node->http_addr,
                           data_token(node->secret_id, previous->id), node->id});
  }
  return out;
}

std::string data_token(std::string_view node_secret, const AllocId& alloc) {
  return hex(sha256(std::string(node_secret) + "\ndata of " + alloc.text));
}

}  // namespace core::server
