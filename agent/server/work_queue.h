// SPDX-License-Identifier: MPL-2.0
// Runs requests on the loop when core/server/load/backlog.h says so, and measures the loop's turns.
#pragma once

#include <functional>
#include <memory>

#include "agent/server/metrics/meters.h"
#include "core/server/load/turn_meter.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/lifetime.h"
#include "net/uv/turn_watch.h"

namespace agent::server {

class WorkQueue {
 public:
  using Lane = core::server::Lane;

  // `on_load` is called between turns, while the loop is behind.
  WorkQueue(net::uv::Loop& loop, std::function<void(core::server::Load)> on_load);

  // The work runs before this returns, or in a later turn. It must not destroy this object.
  void admit(Lane lane, core::server::Backlog::Work work, core::server::CallerId caller = 0);
  // For the lanes that refuse nothing.
  template <class Work>
  void run(Lane lane, Work work) {
    admit(lane, [work = std::move(work)](const core::Status& admitted) mutable {
      ASSERT(admitted.ok());
      work();
    });
  }
  // A handler whose requests first wait in the lane of their method.
  net::rpc::Dispatcher::OnRequest queued(net::rpc::Dispatcher::OnRequest handler);
  // Counts a request as unanswered until the result is destroyed; null if its lane has no window.
  std::shared_ptr<void> occupy(std::uint16_t method);

  core::server::Activity switch_to(core::server::Activity next, core::Instant now) {
    return meter_.switch_to(next, now);
  }
  void after_each_turn(std::function<void()> call) { after_turn_ = std::move(call); }
  // Adds the turns since the last call to the metrics.
  void record(const Meters& meters);

 private:
  template <class Work>
  bool run_at_once(Lane lane, const Work& work);
  void begin_turn();

  net::uv::Loop& loop_;
  core::server::Backlog backlog_;
  core::server::TurnMeter meter_;
  net::uv::Deferred next_turn_;
  std::function<void()> after_turn_;
  net::uv::TurnWatch watch_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
