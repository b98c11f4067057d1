// SPDX-License-Identifier: MPL-2.0
// Monitors one task that is a CSI plugin: waits for its socket, asks for its capabilities, and checks its
// health every 30 seconds.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/client/csi/calls.h"
#include "core/client/records.h"
#include "core/model/job/resources/csi.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client::csi {

struct PluginTask {
  core::client::TaskId id;
  core::model::CsiPluginConfig config;
  std::string socket;
  std::string base;  // path in the task for the volumes that it mounts
};

class PluginWatch {
 public:
  struct Hooks {
    std::function<void()> changed;                 // info() has changed
    std::function<void(const std::string&)> late;  // called once if it is not healthy in time
  };

  PluginWatch(net::uv::Loop& loop, PluginTask task, Hooks hooks);

  const PluginTask& task() const { return task_; }
  // Information about the controller and node parts; empty until the plugin was healthy once.
  const std::optional<core::model::CsiPluginInfo>& info() const { return info_; }
  bool healthy() const { return info_ && info_->healthy; }

 private:
  void probe();
  void ask_controller();
  void ask_node();
  void well();
  void unwell(const core::Error& error);
  template <class Request>
  void ask(const Request& request, std::function<void(const typename Request::Response&)> then);

  net::uv::Loop& loop_;
  PluginTask task_;
  Hooks hooks_;
  core::Instant late_at_;               // never, once it was reported
  core::model::CsiPluginInfo learned_;  // the answers so far
  std::optional<core::model::CsiPluginInfo> info_;
  Calls calls_;
  net::uv::Timer next_;
};

}  // namespace agent::client::csi
