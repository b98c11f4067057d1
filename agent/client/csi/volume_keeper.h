// SPDX-License-Identifier: MPL-2.0
// Mounts and unmounts CSI volumes for this node's allocations: carries out the steps that MountSteps decides,
// with the servers, the plugins and the disk.
//
// If a volume cannot be mounted, the allocation fails with an error text. If it cannot be unmounted, that is
// retried until it succeeds, also after a restart of the agent. A plugin never gets two calls about the same
// volume at a time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/alloc_dir/alloc_volumes.h"
#include "agent/client/csi/calls.h"
#include "agent/client/csi/mount_steps.h"
#include "agent/client/csi/places.h"
#include "agent/client/csi/servers.h"
#include "core/base/log.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::client::csi {

// A healthy plugin that mounts volumes on this node.
struct NodePlugin {
  std::string socket;
  std::string base;  // path in the plugin's task for the volumes that it mounts
  bool requires_stage = false;
};

class VolumeKeeper final : public AllocVolumes {
 public:
  struct Hooks {
    std::function<std::optional<NodePlugin>(const std::string& id)> plugin;
    // Reports something about an allocation to the user.
    std::function<void(const core::AllocId&, const std::string& text)> tell;
  };
  // `servers` must outlive the object.
  VolumeKeeper(net::uv::Loop& loop, Servers& servers, Places places, Hooks hooks, core::Logger logger);
  ~VolumeKeeper() override;

  void begin(const std::set<core::AllocId>& going_on) override;
  void mount(const core::model::AllocPtr& alloc, net::uv::Done<MountedVolumes> done) override;
  void give_up(const core::AllocId& alloc) override;
  void unmount(const core::AllocId& alloc) override;

  // Call when a plugin has become healthy: volumes that wait for a plugin are tried at once.
  void plugins_changed();
  // Number of volumes that are or may be mounted.
  std::size_t size() const { return mounts_.size(); }

 private:
  using Key = std::pair<core::AllocId, std::string>;  // allocation, and the volume's name in its group
  struct Mount;
  struct Waiting {
    core::model::AllocPtr alloc;
    std::set<std::string> names;  // of the group's volumes
    net::uv::Done<MountedVolumes> done;
  };

  void want(const Key& key, const core::model::Allocation& alloc);
  void go_on(const Key& key);
  void go_on_all(std::optional<std::string> staging = std::nullopt);
  void carry_out(const Key& key, Mount& mount, MountStep step);
  void note(const Key& key, const Mount& mount);
  void claim(const Key& key, const Mount& mount);
  static core::Error no_plugin(Mount& mount);
  void call_plugin(const Key& key, Mount& mount, MountStep step);
  void release(const Key& key, const Mount& mount);
  void forget(const Key& key, const Mount& mount);
  net::uv::Done<core::Unit> answer(const Key& key, MountStep step);
  void done(const Key& key, MountStep step, const core::Status& status);
  void failed(const Key& key, Mount& mount, MountStep step, const core::Error& error);
  void answer_waiting(const core::AllocId& alloc, std::optional<core::Error> error = std::nullopt);
  // Of other allocations, also of those that have yet to stage the volume or have unstaged it.
  std::vector<const MountSteps*> with_same_staging(const Key& key, const Mount& mount) const;
  void on_disk(std::function<core::Status()> job, net::uv::Done<core::Unit> done);

  net::uv::Loop& loop_;
  Servers& servers_;
  Places places_;
  Hooks hooks_;
  core::Logger log_;
  std::map<Key, std::unique_ptr<Mount>> mounts_;
  std::map<core::AllocId, Waiting> waiting_;
  std::set<std::string> busy_;               // staging keys for which a plugin call is running
  std::unique_ptr<net::uv::Worker> worker_;  // created for the first volume
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::csi
