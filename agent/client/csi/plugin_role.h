// SPDX-License-Identifier: MPL-2.0
// Tasks of this node that are CSI plugins: prepares them before their start, and reports them as part of the
// node while they run.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/csi/mount_driver.h"
#include "agent/client/csi/places.h"
#include "agent/client/csi/plugin_watch.h"
#include "agent/client/node_driver.h"
#include "agent/client/task_start.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace agent::client::csi {

class PluginRole {
 public:
  PluginRole(net::uv::Loop& loop, Places places, core::Logger logger);
  ~PluginRole();

  // Adds the directories for the task's socket and mounts, and sets CSI_ENDPOINT. The PluginRole must outlive
  // the step.
  MakeStep step();
  // `node` must outlive the object. `changed` is called when a plugin appears, disappears or changes its
  // health.
  void serve(NodeDriver& node, std::function<void()> changed);

  // The node plugin with this id, if it is healthy.
  std::optional<NodePlugin> node_plugin(const std::string& id) const;
  // The socket of the controller plugin with this id, if it is healthy.
  std::optional<std::string> controller(const std::string& id) const;
  bool any_controller() const;

 private:
  class Preparation;
  void clean_up();
  void on_transition(const core::client::TaskTransition& transition);
  void on_alloc(const core::AllocId& alloc, const core::client::AllocRunner* runner);
  void watch(const core::client::TaskId& id, const core::model::AllocPtr& alloc,
             core::model::CsiPluginConfig config);
  void tell_node();
  void on_disk(std::function<core::Status()> job, net::uv::Done<core::Unit> done);
  const PluginWatch* healthy(const std::string& id, bool controller) const;

  net::uv::Loop& loop_;
  Places places_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  std::function<void()> changed_;
  net::uv::Deferred tell_soon_;
  std::unique_ptr<net::uv::Worker> worker_;  // created for the first plugin
  std::map<core::client::TaskId, std::unique_ptr<PluginWatch>> watches_;
  std::map<core::AllocId, std::vector<std::string>> directories_;  // of sockets, by allocation
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::csi
