// SPDX-License-Identifier: MPL-2.0
// Writes the Raft log on a thread of its own, as core/server/saving.h decides.
//
// Between saves it keeps verifying the log, a little at a time, so that damage is found while other servers
// still have the lost entries. Pages in the system's cache are checked there, the others are read from disk.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/log.h"
#include "core/server/saving.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/log/raft_log.h"

namespace agent::server {

class LogWriter {
 public:
  struct Callbacks {
    // The saves are durable: the messages that had to wait for that, in order, and the number of the
    // last save.
    std::function<void(std::vector<core::raft::Envelope> then_send, core::raft::Saved saved)> on_saved;
    std::function<void(const core::Error&)> on_failed;
    std::function<void(std::optional<core::Error>)>
        on_full;  // writes wait for space; nullopt: there is space again
    std::function<void(const core::Error&)> on_damaged;  // entries cannot be read back; called repeatedly
    // Called every few seconds, and sooner when the log grows or shrinks.
    std::function<void(const store::log::RaftLog::Space&)> on_measured = {};
  };

  LogWriter(net::uv::Loop& loop, std::unique_ptr<store::log::RaftLog> log, Callbacks callbacks,
            core::Logger logger);

  void save(core::raft::Save save);
  void read(core::raft::ReadLog ask, net::uv::Done<std::vector<core::raft::Entry>> done);
  // Runs `work` between saves and reads, on the same thread.
  template <class Work, class T = typename std::invoke_result_t<Work&>::Value>
  void run(Work work, std::type_identity_t<net::uv::Done<T>> done) {
    worker_.submit_or_defer(std::move(work), std::move(done));
  }

 private:
  using Saving = core::server::Saving;
  void next();
  void start(Saving::Write);
  void start(Saving::Tidy step);
  void finish(const core::Result<bool>& saved);
  void scrub();
  void measure();

  net::uv::Loop& loop_;
  Callbacks callbacks_;
  core::Logger log_;
  std::shared_ptr<store::log::RaftLog> disk_;  // shared with jobs under way on the worker
  Saving saving_;
  bool unprepared_ = false;  // the next segment could not be prepared, and this was logged
  std::size_t unmeasured_bytes_ = 0;
  net::uv::Timer retry_;
  net::uv::Timer scrub_;
  net::uv::Worker worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
