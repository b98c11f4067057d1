// SPDX-License-Identifier: MPL-2.0
// A leader whose event loop stands still while its other threads run.
#include <catch2/catch.hpp>

#include <sys/ptrace.h>
#include <sys/wait.h>

#include "core/base/limits/load.h"
#include "tests/integration/harness/servers.h"

using namespace integration;

TEST_CASE("followers wait for a leader in a long turn, and replace one that hangs", "[integration][load]") {
  // Without the watchdog, the election would begin within four seconds.
  Servers servers("raft_multiplier = 2\n");
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  Agent& follower = servers[(leader + 1) % 3];
  REQUIRE(await([&] { return follower.get("/v1/operator/autopilot/health").status == 200; }));
  const auto named = [&] { return follower.get("/v1/status/leader?stale").body; };
  const auto first = named();

  // Unlike a signal, this stops one thread.
  const auto loop = servers[leader].pid();
  REQUIRE(::ptrace(PTRACE_SEIZE, loop, nullptr, nullptr) == 0);
  const auto stopped = std::chrono::steady_clock::now();
  REQUIRE(::ptrace(PTRACE_INTERRUPT, loop, nullptr, nullptr) == 0);
  REQUIRE(::waitpid(loop, nullptr, 0) == loop);
  CHECK(await([&] { return named() != first; }));
  CHECK(std::chrono::steady_clock::now() - stopped > core::limits::kStuckMax / 2);
  CHECK(await([&] { return follower.get("/v1/jobs").status == 200; }));

  REQUIRE(::ptrace(PTRACE_DETACH, loop, nullptr, nullptr) == 0);
  CHECK(await([&] { return servers[leader].get("/v1/jobs").status == 200; }));
}
