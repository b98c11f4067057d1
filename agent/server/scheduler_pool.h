// SPDX-License-Identifier: MPL-2.0
// Runs core/server's scheduling batches on worker threads and returns the results on the loop. Batches begin
// at the end of the loop's turn, so that answers of this turn are sent first.
//
// Small batches (few evaluations, allocations and nodes) run on the loop itself: waking a thread and being
// woken by it would take longer.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "core/leader/gc.h"
#include "core/server/worker_io.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"

namespace agent::server {

class SchedulerPool {
 public:
  SchedulerPool(net::uv::Loop& loop, core::leader::GcConfig gc,
                std::function<void(core::server::Scheduled)> on_scheduled);

  void run(core::server::ScheduleBatch batch);
  // Whether this worker has a batch now.
  bool busy(std::uint32_t worker) const { return busy_.contains(worker); }

 private:
  void begin();
  core::server::Scheduled schedule(const core::server::ScheduleBatch& batch) const;
  void hand_over(core::server::ScheduleBatch batch);

  net::uv::Loop& loop_;
  core::leader::GcConfig gc_;
  std::function<void(core::server::Scheduled)> on_scheduled_;
  std::vector<core::server::ScheduleBatch> batches_;  // submitted in this turn
  std::set<std::uint32_t> busy_;
  net::uv::Deferred begin_;
  std::map<std::uint32_t, net::uv::Worker> threads_;  // by worker; started for its first large batch
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
