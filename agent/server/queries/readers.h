// SPDX-License-Identifier: MPL-2.0
// The threads that read lists, each with its own connection to the state database. There is one at first.
// Another is started whenever reads wait while all threads have been busy for a while, so that a slow read
// holds up no other, and a server that has only quick ones stays small.
//
// Reads whose cost the caller chooses (filters, searches) never take the last threads.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/uv/timer.h"
#include "net/uv/worker.h"
#include "store/sqlite.h"

namespace agent::server {

class Readers {
 public:
  // Runs on a thread.
  using Work = std::function<void(store::Connection& db)>;
  struct Read {
    std::function<Work()> begin;           // called on the loop, when a thread is free
    std::move_only_function<void()> done;  // called on the loop, after the work
  };
  enum Lane { plain, costly };

  static constexpr std::size_t kThreadsMax = 8, kCostlyThreadsMax = 6;

  // The database must exist and be readable.
  static core::Result<std::unique_ptr<Readers>> open(net::uv::Loop& loop, std::string path);
  ~Readers();

  // Reads of a lane begin in order; this one may begin before the call returns.
  void submit(Lane lane, Read read);
  std::size_t waiting(Lane lane) const { return waiting_[lane].size(); }

 private:
  struct Thread;
  Readers(net::uv::Loop& loop, std::string path);
  core::Status add_thread();
  std::optional<Lane> next_lane() const;
  void dispatch();
  void start(Thread& thread, Lane lane);
  void grow();

  net::uv::Loop& loop_;
  std::string path_;
  std::array<std::deque<Read>, 2> waiting_;  // by lane
  std::array<std::size_t, 2> running_{};     // by lane
  Lane last_lane_ = costly;
  core::Instant last_start_{};
  std::vector<std::unique_ptr<Thread>> threads_;
  net::uv::Timer grow_;
};

}  // namespace agent::server
