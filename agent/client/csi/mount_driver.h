// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::csi::Mounts, with the servers, the plugins and the disk.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "agent/client/alloc_dir/alloc_volumes.h"
#include "agent/client/csi/calls.h"
#include "agent/client/csi/places.h"
#include "agent/client/csi/servers.h"
#include "core/client/csi/mounts.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client::csi {

class MountDriver final : public AllocVolumes {
 public:
  struct Hooks {
    Mounts::FindPlugin plugin;
    std::function<void(const core::client::TaskRemark&)> emit;
    std::function<void(const core::client::MountsChanged&)> changed = {};
  };
  // `servers` must outlive the object.
  MountDriver(net::uv::Loop& loop, Servers& servers, Places places, Hooks hooks, core::Logger logger);

  void begin(const std::set<core::AllocId>& live) override;
  void mount(const core::model::AllocPtr& alloc, net::uv::Done<MountedVolumes> done) override;
  void give_up(const core::AllocId& alloc) override;
  void unmount(const core::AllocId& alloc) override;
  void plugins_changed();
  std::size_t size() const { return machine_.machine().size(); }

 private:
  void carry_out(Mounts::Output& out);
  void start(core::CallId call, const SaveMountRecord& request);
  void start(core::CallId call, const RemoveMountRecord& request);
  void start(core::CallId call, const ClaimVolume& request);
  void start(core::CallId call, const ReleaseVolume& request);
  void start(core::CallId call, const CallPlugin& request);
  auto reply(core::CallId call) { return machine_.reply_to<Mounts::Replied>(call); }

  net::uv::Loop& loop_;
  Servers& servers_;
  Places places_;
  Hooks hooks_;
  std::map<core::AllocId, net::uv::Done<MountedVolumes>> waiting_;
  std::map<core::CallId, std::unique_ptr<Calls>> plugin_calls_;
  std::set<core::AllocId> mounted_;  // as Hooks::changed was told
  net::uv::LazyWorker disk_;
  net::uv::StepDriver<Mounts> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::csi
