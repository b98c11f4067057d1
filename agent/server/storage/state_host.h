// SPDX-License-Identifier: MPL-2.0
// Runs the state machine on threads of its own: takes committed entries and reports their changes on the
// loop, in order. Entries committed while a batch is being applied form the next batch. Another thread writes
// the database. When each of this happens is decided by core/server/storing.h.
//
// A few small entries are applied on the loop itself while the thread is idle: waking a thread and being
// woken by it would take longer. Several, because a write often comes together with the outcome of the
// previous evaluation.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/server/applied.h"
#include "core/server/storing.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/by_two.h"
#include "store/state/state_machine.h"

namespace agent::server {

class StateHost {
 public:
  struct Callbacks {
    std::function<void(core::server::Applied)> on_applied;
    std::function<void(const core::Error&)> on_failed;  // state and log may differ: end the process
    std::function<void(std::optional<core::Error>)>
        on_full;  // the database waits for disk space; nullopt: there is space again
    // The database is locked by another program; called again while this lasts. nullopt: it is free again.
    std::function<void(std::optional<core::Error>)> on_locked = {};
    std::function<void(std::uint64_t bytes)> on_large_log =
        {};                          // a reader keeps the write-ahead log from restarting
    std::function<void()> on_write;  // before and after a write: end read transactions
  };

  // If `machine` has only an outline, the rest is loaded first, and on_applied is called with it.
  StateHost(net::uv::Loop& loop, store::state::StateMachine machine, Callbacks callbacks);
  ~StateHost();

  void apply(std::vector<core::raft::Entry> entries);
  // Replaces the state with a snapshot's, then calls on_applied. Entries in the queue are dropped: the
  // snapshot includes them.
  void install(std::string image);
  // Calls `done`, maybe before this returns, once the database holds what was applied up to `index`.
  // Errc::no_space if the disk is too full for that, unavailable if another program has had it locked for
  // long. REQUIRES: on_applied was called for that index, or it was applied before the start.
  void when_stored(core::Index index, net::uv::Done<core::Unit> done);
  bool far_behind() const { return storing_.far_behind(); }
  // As of the last call of on_applied. Empty until the first leader has created it.
  const std::string& cluster_id() const { return cluster_id_; }

 private:
  using Storing = core::server::Storing;
  void next(bool behind = false);
  void start(Storing::Load);
  void start(Storing::Apply apply);
  void start(Storing::Install);
  void start(Storing::Gather);
  void start(Storing::Finish);
  void start(Storing::Rest) {}
  void tell(core::Result<core::server::Applied> applied);
  void tell_installed(core::Result<core::server::Applied> installed, bool loaded);
  void write(std::shared_ptr<store::state::Commit> commit);
  void look_at_database();
  void arm();

  net::uv::Loop& loop_;
  Callbacks callbacks_;
  std::shared_ptr<store::state::StateMachine> machine_;  // shared with the jobs under way
  std::string cluster_id_;
  Storing storing_;
  std::string image_;                                              // the snapshot to install
  std::multimap<core::Index, net::uv::Done<core::Unit>> readers_;  // wait until the database has it
  std::uint64_t log_bytes_ = 0;  // size of the write-ahead log after the last commit
  std::optional<core::Instant> armed_;
  store::Flag stopping_;  // read by the job that loads
  net::uv::Timer timer_;
  std::optional<net::uv::Worker> worker_, store_worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
