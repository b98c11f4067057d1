// SPDX-License-Identifier: MPL-2.0
// Runs OciRun against a driver that answers in any order that it may, and fails at any step.
#include "core/client/container/oci_run.h"

#include <catch2/catch.hpp>

#include "core/base/rng.h"

using namespace core;
using client::container::OciRun;

namespace {

struct OciWorld {
  explicit OciWorld(std::uint64_t seed) : rng(seed) {}

  void tell(const OciRun::Input& input) {
    const auto out = run.step(input, {});
    for (const auto& call : out.calls.started) {
      REQUIRE_FALSE(alive);
      const bool fails = rng.next() % 4 == 0;
      made |= call.request == OciRun::Request::prepare;
      if (call.request == OciRun::Request::release) release = call.id;
      pending.emplace_back(OciRun::Replied{call.id, fails ? Status(Error{Errc::io, "fails"}) : ok_status()});
    }
    if (out.launch) REQUIRE((made && !aborted));
    if (out.launch || out.attach) supervise(out.attach);
    if (out.kill) REQUIRE(alive);
    killed |= out.kill.has_value();
    for (const auto& report : out.to_client) {
      if (std::holds_alternative<client::TaskStarted>(report)) continue;
      REQUIRE_FALSE(made);
      ++ends;
    }
  }

  void supervise(bool attached) {
    REQUIRE_FALSE(std::exchange(supervised, true));
    alive = true;
    made |= attached;
    if (rng.next() % 4 == 0) {
      pending.emplace_back(OciRun::SupervisorEvent{client::TaskStartFailed{}});
      return;
    }
    pending.emplace_back(OciRun::SupervisorEvent{client::TaskStarted{}});
    pending.emplace_back(OciRun::SupervisorEvent{client::TaskExited{}});
  }

  void turn() {
    const auto choice = rng.next() % 8;
    if (choice == 0) {
      aborted |= !supervised;
      return tell(OciRun::AbortStart{});
    }
    if (choice == 1 && (alive || !supervised)) {
      kill_asked = true;
      return tell(OciRun::KillAsked{15, {}});
    }
    const auto input = pending.front();
    pending.erase(pending.begin());
    if (const auto* reply = std::get_if<OciRun::Replied>(&input); reply != nullptr && reply->call == release)
      made = false;
    if (const auto* said = std::get_if<OciRun::SupervisorEvent>(&input))
      alive = std::holds_alternative<client::TaskStarted>(said->report);
    tell(input);
  }

  Rng rng;
  OciRun run{{}, 1};
  std::vector<OciRun::Input> pending;
  CallId release = 0;
  bool made = false, supervised = false, alive = false, aborted = false, kill_asked = false, killed = false;
  int ends = 0;
};

}  // namespace

TEST_CASE("a container ends once, after its release, and no kill is lost", "[oci]") {
  for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
    CAPTURE(seed);
    OciWorld world(seed);
    seed % 5 == 0 ? world.tell(OciRun::AttachAsked{}) : world.tell(OciRun::StartAsked{});
    while (!world.pending.empty()) world.turn();
    REQUIRE(world.ends == 1);
    REQUIRE(world.killed == (world.kill_asked && world.supervised));
  }
}

TEST_CASE("an OOM kill is an error even if the container exits with 0", "[oci]") {
  OciRun run({}, 1);
  (void)run.step(OciRun::AttachAsked{}, {});
  const auto release =
      run.step(OciRun::SupervisorEvent{client::TaskExited{{}, 1, {.oom_killed = true, .error = ""}}}, {});
  const auto out = run.step(OciRun::Replied{release.calls.started.at(0).id, ok_status()}, {});
  CHECK(std::get<client::TaskExited>(out.to_client.at(0)).result.error == "OOM Killed");
}
