// SPDX-License-Identifier: MPL-2.0
// Which storage plugins a write changed, for the event stream. A plugin is put together from the reports of
// all nodes, so no change of the state names it: plugins are compared after writes that changed a node.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/server/applied.h"
#include "core/server/commands/command.h"

namespace core::server {

struct ChangedPlugin {
  std::string id, json;
};

class PluginChanges {
 public:
  // Called with every batch, in order.
  std::vector<ChangedPlugin> after(const Applied& applied);

 private:
  std::map<std::string, std::string> known_;  // by id: the plugin's JSON without its index
};

}  // namespace core::server
