// SPDX-License-Identifier: MPL-2.0
// CSI on this node: tasks that are plugins, volumes for allocations, and the servers' requests to controller
// plugins.
#pragma once

#include <string>

#include "agent/client/csi/controller_work.h"
#include "agent/client/csi/mount_driver.h"
#include "agent/client/csi/plugin_role.h"
#include "agent/client/csi/server_calls.h"
#include "agent/client/link/server_link.h"

namespace agent::client::csi {

class CsiRole {
 public:
  // `root`: a directory of the agent. `link` must outlive the object.
  CsiRole(net::uv::Loop& loop, const std::string& root, ServerLink& link, const core::Logger& logger);

  MakeStep step() { return plugins_.step(); }
  AllocVolumes& volumes() { return volumes_; }
  // `node` must outlive the object, and reports plugins to the servers from now on.
  void serve(NodeDriver& node);
  // Call when all tasks, including plugins, were removed for good: unmounts everything, so that the
  // directories can be deleted.
  void let_go();

 private:
  NodeDriver* node_ = nullptr;
  Places places_;
  ServerCalls servers_;
  PluginRole plugins_;
  MountDriver volumes_;
  ControllerWork work_;
};

}  // namespace agent::client::csi
