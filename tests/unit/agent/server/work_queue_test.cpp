// SPDX-License-Identifier: MPL-2.0
#include "agent/server/work_queue.h"

#include <vector>

#include "core/base/limits/load.h"
#include "tests/support/test_loop.h"

using namespace agent::server;

namespace {

void keep_busy(const net::uv::Loop& loop, core::Duration time) {
  for (const auto until = loop.now() + time; loop.now() < until;) continue;
}

}  // namespace

TEST_CASE("queued work keeps its order, and lets the loop turn in between", "[server][load]") {
  support::TestLoop t;
  WorkQueue queue(t.loop, [](const core::server::Load&) {});
  std::vector<int> order;
  queue.run(WorkQueue::Lane::watches, [&] { keep_busy(t.loop, core::limits::kTurnSlice); });
  for (const int number : {1, 2, 3})
    queue.run(WorkQueue::Lane::watches, [&, number] {
      order.push_back(number);
      t.loop.defer([&, number] { order.push_back(-number); });
      keep_busy(t.loop, core::limits::kTurnSlice);
    });
  queue.run(WorkQueue::Lane::watches, [&] { t.stop(); });
  t.run();
  CHECK(order == std::vector{1, -1, 2, -2, 3, -3});
}

TEST_CASE("a slow turn of the real loop is measured", "[server][load]") {
  constexpr std::chrono::milliseconds kSlow(300);
  support::TestLoop t;
  core::Duration longest{};
  WorkQueue queue(t.loop, [&](const core::server::Load& load) {
    if (load.busiest != "watches") return;
    longest = load.turn;
    t.stop();
  });
  queue.run(WorkQueue::Lane::prompt, [&] { keep_busy(t.loop, core::limits::kTurnSlice); });
  queue.run(WorkQueue::Lane::prompt, [&] { keep_busy(t.loop, core::limits::kTurnSlice); });
  queue.run(WorkQueue::Lane::watches, [&] { keep_busy(t.loop, kSlow); });
  t.run();
  CHECK(longest >= kSlow);
}
