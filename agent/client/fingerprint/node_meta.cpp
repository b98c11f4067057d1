// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/node_meta.h"

#include <cstddef>
#include <string_view>
#include <utility>

#include "core/base/fields.h"
#include "core/base/limits.h"

namespace agent::client {
namespace {

constexpr std::string_view kMetaKey = "dynamic_meta";

}  // namespace

std::map<std::string, std::string> NodeMeta::merged() const {
  auto out = configured;
  for (const auto& [key, value] : changed) {
    if (value)
      out.insert_or_assign(key, *value);
    else
      out.erase(key);
  }
  return out;
}

core::Result<NodeMeta> load_meta(store::client_state::ClientDb& db,
                                 std::map<std::string, std::string> configured) {
  TRY(const auto text, db.value(kMetaKey));
  NodeMeta meta{.configured = std::move(configured), .changed = {}};
  if (!text) return meta;
  auto changed = core::from_json<MetaChanges>(*text);
  if (!changed.ok()) return core::within("client state: dynamic_meta", std::move(changed).error());
  meta.changed = std::move(*changed);
  return meta;
}

core::Result<NodeMeta> store_meta(store::client_state::ClientDb& db,
                                  std::map<std::string, std::string> configured, const MetaChanges& changes) {
  TRY(auto meta, load_meta(db, std::move(configured)));
  for (const auto& [key, value] : changes) {
    if (value || meta.configured.contains(key))
      meta.changed.insert_or_assign(key, value);
    else
      meta.changed.erase(key);
  }
  core::json::Writer w;
  w.begin_object();  // an empty map would be written as null
  for (const auto& [key, value] : meta.changed) {
    w.key(key);
    core::encode(w, value);
  }
  w.end_object();
  if (w.view().size() > core::limits::kNodeMetaChangesBytesMax)
    return core::invalid("the node's dynamic metadata would take " + std::to_string(w.view().size()) +
                         " bytes, over the limit of " +
                         std::to_string(core::limits::kNodeMetaChangesBytesMax));
  TRY(db.put_value(kMetaKey, w.take()));
  return meta;
}

}  // namespace agent::client
