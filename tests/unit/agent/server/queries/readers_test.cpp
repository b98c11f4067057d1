// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/readers.h"

#include <catch2/catch.hpp>

#include <latch>

#include "store/state/state_machine.h"
#include "tests/support/temp_dir.h"
#include "tests/support/test_loop.h"

using agent::server::Readers;

TEST_CASE("slow reads, however many, hold up no plain read", "[agent][server][queries]") {
  const test::TempDir dir;
  const auto machine = store::state::StateMachine::open(dir / "state.db");
  REQUIRE(machine.ok());
  support::TestLoop t;
  std::latch release(1);
  const auto readers = Readers::open(t.loop, dir / "state.db").value();
  std::size_t begun = 0, ended = 0;
  constexpr std::size_t kSlow = 2 * Readers::kThreadsMax;
  const auto begin_slow = [&]() -> Readers::Work {
    if (++begun == Readers::kCostlyThreadsMax)
      t.loop.defer([&] {
        readers->submit(Readers::plain, {.begin = [] { return [](store::Connection&) {}; },
                                         .done =
                                             [&] {
                                               CHECK(begun == Readers::kCostlyThreadsMax);
                                               CHECK(ended == 0);
                                               release.count_down();
                                             }});
      });
    return [&](store::Connection&) { release.wait(); };
  };
  for (std::size_t i = 0; i < kSlow; ++i)
    readers->submit(Readers::costly, {.begin = begin_slow, .done = [&] {
                                        if (++ended == kSlow) t.stop();
                                      }});
  t.run();
}
