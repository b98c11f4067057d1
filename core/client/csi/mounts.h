// SPDX-License-Identifier: MPL-2.0
// The step function for the CSI volumes of a node's allocations: has the steps of each MountSteps carried
// out.
//
// If a volume cannot be mounted, its allocation fails with an error. If it cannot be unmounted, that is
// retried until it succeeds, also by the next agent. A plugin never gets two calls about one staged volume at
// a time.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/client/csi/mount_steps.h"
#include "core/client/io.h"
#include "core/server/commands/csi_api.h"

namespace core::client::csi {

// A healthy plugin that mounts volumes on this node.
struct NodePlugin {
  std::string socket;
  std::string base;  // path in the plugin's task for the volumes that it mounts
  bool requires_stage = false;
};

// ---- requests; all but ClaimVolume are answered by Unit ----

struct SaveMountRecord {
  MountRecord record;
};
struct RemoveMountRecord {
  MountRecord record;
  bool last = false;  // no other allocation uses the staging directory
};
// Response: server::ClaimedCsiVolume.
struct ClaimVolume {
  AllocId alloc;
  std::string name;
};
struct ReleaseVolume {
  MountRecord record;
};
// Stages, publishes, unpublishes or unstages. Fails with Errc::timeout if the plugin hangs.
struct CallPlugin {
  MountStep step;
  NodePlugin plugin;
  MountRecord record;
  server::ClaimedCsiVolume claimed;
};

class Mounts {
 public:
  using Request = std::variant<SaveMountRecord, RemoveMountRecord, ClaimVolume, ReleaseVolume, CallPlugin>;
  using Replied = Reply<std::variant<Unit, server::ClaimedCsiVolume>>;

  // The first input. Volumes of allocations that are not in `live` are unmounted.
  struct Begin {
    std::set<AllocId> live;
  };
  // Answered by Mounted. Also sent for allocations whose tasks an earlier agent started.
  struct Mount {
    model::AllocPtr alloc;
  };
  // The allocation is to stop. A Mount that is not complete is answered now, without volumes.
  struct Abort {
    AllocId alloc;
  };
  // All tasks of the allocation have ended.
  struct Unmount {
    AllocId alloc;
  };
  // A plugin may have become healthy: volumes that wait for one are tried at once.
  struct PluginsChanged {};
  using Input = std::variant<Begin, Mount, Abort, Unmount, PluginsChanged, Replied, Woke>;
  using Wake = Woke;

  struct Mounted {
    AllocId alloc;
    Result<std::vector<MountRecord>> volumes;
  };
  struct Output {
    Calls<Request> calls;
    std::vector<Mounted> mounted;
    std::vector<TaskRemark> remarks;
  };

  using FindPlugin = std::function<std::optional<NodePlugin>(const std::string& id)>;
  // `restored`: made of the records of an earlier agent.
  Mounts(std::vector<MountSteps> restored, FindPlugin find_plugin, Logger logger);
  Mounts(const Mounts&) = delete;
  Mounts& operator=(const Mounts&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  // The number of volumes that are or may be mounted.
  std::size_t size() const { return volumes_.size(); }
  // The allocations that have them.
  std::set<AllocId> allocs() const {
    std::set<AllocId> out;
    for (const auto& [key, volume] : volumes_) out.insert(key.first);
    return out;
  }

 private:
  using Key = std::pair<AllocId, std::string>;  // with the volume's name in its group
  struct Volume {
    MountSteps steps;
    server::ClaimedCsiVolume claimed = {};  // has secrets, so it is never saved
    MountStep in_flight = MountStep::none;
    Backoff retry{2s, 1min};
  };

  void on(const Begin& in);
  void on(const Mount& in);
  void on(const Abort& in);
  void on(const Unmount& in);
  void on(const PluginsChanged& in);
  void on(const Replied& in);
  void on(const Woke&) {}
  void add(const Key& key, const model::Allocation& alloc);
  void advance(const Key& key);
  void advance_all(const std::function<bool(const Key&, const Volume&)>& wanted);
  void begin_step(const Key& key, Volume& volume, MountStep step);
  Status on_claimed(Volume& volume, server::ClaimedCsiVolume claimed);
  void on_failure(const Key& key, Volume& volume, MountStep step, const Error& error, bool by_servers);
  void answer_if_mounted(const AllocId& alloc);
  // Whether a volume of another allocation with the same staging directory satisfies `wanted`.
  bool any_sharing(const Key& key, const std::function<bool(const Volume&)>& wanted) const;

  FindPlugin find_plugin_;
  Logger log_;
  Now now_ = {};
  Output out_;
  Outbox<Request> outbox_;
  Waits<Key, Request> waits_;
  std::map<Key, Volume> volumes_;
  std::map<AllocId, model::AllocPtr> waiting_;  // whose Mount is not answered
};

// Whether the allocation's group uses CSI volumes.
bool asks_for_volumes(const model::Allocation& alloc);
bool is_storage_plugin(const model::Allocation& alloc);
// Whether a retry may succeed, because no server or plugin answered, or none can answer now.
bool is_transient(Errc code);
// Removes secrets from an error's text, because a plugin may repeat its input there.
Error without_secrets(Error error, const std::map<std::string, std::string>& secrets);

}  // namespace core::client::csi
