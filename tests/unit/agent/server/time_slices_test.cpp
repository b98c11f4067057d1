// SPDX-License-Identifier: MPL-2.0
#include "agent/server/mesh/time_slices.h"

#include <vector>

#include "tests/support/test_loop.h"

TEST_CASE("long work in slices keeps its order, and lets the loop turn in between", "[server]") {
  using namespace std::chrono_literals;
  support::TestLoop t;
  agent::server::TimeSlices slices(t.loop);
  std::vector<int> order;
  for (const int number : {1, 2, 3})
    slices.add([&, number] {
      order.push_back(number);
      t.loop.defer([&, number] { order.push_back(-number); });
      for (const auto until = t.loop.now() + 6ms; t.loop.now() < until;) continue;
    });
  slices.add([&] { t.stop(); });
  t.run();
  CHECK(order == std::vector{1, -1, 2, -2, 3, -3});
}
