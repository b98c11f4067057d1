// SPDX-License-Identifier: MPL-2.0
// The step function that moves the volumes of each standby into one subvolume of this node's pool: when they
// get a standby, and again after a restore, an import or a move has given one a plain directory. A volume
// that only has snapshots is a set of its own.
//
//   looking ─> copying ─> stopping ─> finishing ─> switching ─> done
//
// Their tasks run on until `stopping`. After a failure they go on where the volumes are.
#pragma once

#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/client/io.h"
#include "core/features/volumes/client/standby/pool.h"
#include "core/features/volumes/client/users.h"

namespace core::client::standby {

class Storage {
 public:
  using Ids = std::vector<std::string>;
  // A task that has a process, or whose start is past StartStep::standby.
  struct User {
    TaskId task;
    std::optional<WallTime> started;  // unset: it does not run yet
  };
  using Users = std::vector<User>;

  // find_outside() of pool.h.
  struct Look {
    Members members;
  };
  struct FindUsers {
    volumes::Names volumes;
  };
  struct Switch {
    Members members;
    std::string volume;
  };
  // Removes the unfinished copies of other volumes, and the snapshots that were sent for other pairings.
  struct Tidy {
    std::set<std::string> volumes, pairings;
    friend bool operator==(const Tidy&, const Tidy&) = default;
  };
  // Grows the pool's image file, on another thread than the other requests. Answered by whether there is an
  // image file.
  struct Grow {};
  using Request = std::variant<Look, CopyIn, FindUsers, Switch, Tidy, Grow>;
  using Replied = Reply<std::variant<Unit, bool, Ids, Users>>;

  using Input = std::variant<volumes::Orders, Replied, Woke>;
  using Wake = Woke;

  struct Output {
    Calls<Request> calls;
    std::vector<RestartAsked> restarts;
  };

  Storage(NodeId self, bool has_pool, Logger logger)
      : self_(std::move(self)), log_(std::move(logger)), has_pool_(has_pool), grows_(has_pool) {}
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

  // For StartStep::standby. Ask again after each step.
  bool may_start(const model::Allocation& alloc) const;
  // Why the volumes of that pairing could not be moved, if so.
  Status fault_of(const std::string& pairing) const;

 private:
  enum class Stage { looking, copying, stopping, finishing, switching, done, failed };
  struct Entry {
    model::VolumeStandby standby;  // with the generations that the volumes have now
    Stage stage = Stage::looking;
    Instant began = {};
    Ids outside = {};
    std::size_t next = 0;  // index into `outside`
    CallId switching = 0;
    std::set<std::pair<TaskId, WallTime>> stopped = {};
    std::string fault = {};
    Backoff retry{15s, 6h};
  };

  void on(const volumes::Orders& orders);
  void on(const Replied& in);
  void on(const Woke&);
  std::optional<model::VolumeStandby> movable(model::VolumeStandby standby) const;
  void enter(Entry& entry, Stage stage);
  void go_on(Entry& entry);
  void on_answer(Entry& entry, const Replied& in);
  void on_users(Entry& entry, const Users& users);
  void tidy();

  NodeId self_;
  Logger log_;
  bool has_pool_, grows_, needs_pool_ = false;
  Instant now_;
  volumes::Orders orders_;
  volumes::Names unplanned_;                         // the servers are about to give them a standby
  std::map<std::string, Entry> entries_;             // by the standby's id
  std::map<CallId, model::VolumeStandby> switches_;  // under way, also of entries that have ended
  std::optional<Tidy> tidied_;
  std::vector<RestartAsked> restarts_;
  Outbox<Request> outbox_;
  Waits<std::string, Request> waits_{outbox_};
};

// For Storage::FindUsers. `is_active`: whether the task is a User.
Storage::Users find_users(const volumes::Names& names, const volumes::Runners& runners,
                          const std::function<bool(const TaskId&)>& is_active);

// The same for each of the volumes. Those without users are left out.
using UsersByVolume = std::map<volumes::Names::value_type, Storage::Users>;
UsersByVolume users_by_volume(const volumes::Names& names, const volumes::Runners& runners,
                              const std::function<bool(const TaskId&)>& is_active);

// Those of the volumes that the allocation asks for.
volumes::Names used_by(const model::Allocation& alloc, volumes::Names names);
inline bool uses_any(const model::Allocation& alloc, volumes::Names names) {
  return !used_by(alloc, std::move(names)).empty();
}

}  // namespace core::client::standby
