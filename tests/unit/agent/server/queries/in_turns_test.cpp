// SPDX-License-Identifier: MPL-2.0
#include "agent/server/queries/in_turns.h"

#include <vector>

#include "tests/support/test_loop.h"

using agent::server::InTurns;

TEST_CASE("little work is done at once", "[agent][server]") {
  int done = 0;
  // Another process may take the processor for longer than a turn lasts.
  for (int attempt = 0; attempt < 100 && done != 3; ++attempt) {
    support::TestLoop loop;
    InTurns turns(loop.loop);
    done = 0;
    for (int i = 0; i < 3; ++i) turns.run(InTurns::plain, [&] { ++done; });
  }
  CHECK(done == 3);
}

TEST_CASE("much work is done in order over many turns, and others get theirs in between", "[agent][server]") {
  constexpr std::size_t kCount = 200;
  support::TestLoop loop;
  InTurns turns(loop.loop);
  std::vector<std::size_t> done;
  int others = 0;
  net::uv::Timer other(loop.loop, [&] {
    ++others;
    other.arm(loop.loop.now());
  });
  other.arm(loop.loop.now());
  const auto work = [&](std::size_t number) {
    const auto until = loop.loop.now() + std::chrono::microseconds(500);
    while (loop.loop.now() < until) {
    }
    done.push_back(number);
    if (number + 1 == kCount) loop.stop();
  };
  for (std::size_t i = 0; i < kCount; ++i) turns.run(InTurns::blocking, [&, i] { work(i); });
  CHECK(done.size() < kCount);
  loop.run();
  std::vector<std::size_t> expected(kCount);
  for (std::size_t i = 0; i < kCount; ++i) expected[i] = i;
  CHECK(done == expected);
  CHECK(others >= 5);
}

TEST_CASE("plain work does not wait for all that was woken before it", "[agent][server]") {
  support::TestLoop loop;
  InTurns turns(loop.loop);
  turns.run(InTurns::blocking, [&] {  // uses up this turn
    const auto until = loop.loop.now() + std::chrono::milliseconds(6);
    while (loop.loop.now() < until) {
    }
  });
  std::string order;
  for (int i = 0; i < 4; ++i) turns.run(InTurns::blocking, [&] { order += 'b'; });
  for (int i = 0; i < 2; ++i) turns.run(InTurns::plain, [&] { order += 'p'; });
  turns.run(InTurns::blocking, [&] { loop.stop(); });
  loop.run();
  CHECK(order == "pbpbbb");
}
