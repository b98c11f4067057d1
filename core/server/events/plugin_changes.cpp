// SPDX-License-Identifier: MPL-2.0
#include "core/server/events/plugin_changes.h"

#include <algorithm>

#include "core/model/volume/csi_rules.h"
#include "core/server/queries/view_answers.h"

namespace core::server {
namespace {

bool has_plugins(const model::NodePtr& node) {
  return node != nullptr && !(node->csi_controllers->empty() && node->csi_nodes->empty());
}

}  // namespace

std::vector<ChangedPlugin> PluginChanges::after(const Applied& applied) {
  const auto concerns = [this](const model::Change& change) {
    if (const auto* changed = change.fact.get_if<model::NodeChanged>())
      return !known_.empty() || has_plugins(changed->node);
    return !known_.empty() && change.fact.is<model::NodeRemoved>();
  };
  const auto first = std::find_if(applied.changes.begin(), applied.changes.end(), concerns);
  if (first == applied.changes.end() || !applied.view) return {};
  std::vector<ChangedPlugin> out;
  std::map<std::string, std::string> now;
  for (auto& [id, plugin] : model::csi_plugins(*applied.view)) {
    auto timeless = plugin;
    timeless.modify_index = {};
    const auto& text = now[id] = csi_plugin_json(timeless);
    const auto before = known_.find(id);
    // After a start of the server nothing is known yet: plugins that no node of this batch has are old.
    const bool changed =
        before == known_.end() ? plugin.modify_index >= first->index : before->second != text;
    if (changed) out.push_back({id, csi_plugin_json(plugin)});
  }
  known_ = std::move(now);
  return out;
}

}  // namespace core::server
