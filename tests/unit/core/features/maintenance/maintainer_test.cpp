// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/client/maintainer.h"

#include <catch2/catch.hpp>

#include <vector>

using namespace core;
using namespace core::maintenance;

namespace {

// A machine whose servers give `verb`, and whose command `reboot` fails.
struct OrderedMachine {
  // Returns when the step function waits.
  void tell(Maintainer::Input input) {
    for (;;) {
      const auto calls = maintainer.step(input, {now, {}}).started;
      if (calls.empty()) return;
      input = Maintainer::Replied{calls.front().id, carry_out(calls.front().request)};
    }
  }
  void wake() {
    now = maintainer.next_deadline().value();
    tell(Maintainer::Wake{});
  }
  decltype(Maintainer::Replied::result) carry_out(const Maintainer::Request& request) {
    if (std::holds_alternative<Maintainer::Observe>(request)) return {host};
    if (std::holds_alternative<Maintainer::AskOrder>(request))
      return {Order{.verb = verb, .attempt = "1", .level = kLevel7, .known = reported.digest()}};
    if (const auto* report = std::get_if<Maintainer::Report>(&request)) reported = report->status;
    if (const auto* save = std::get_if<Maintainer::Save>(&request)) host.journal = save->journal;
    if (const auto* close = std::get_if<Maintainer::CloseProxy>(&request)) is_closed = close->time > 0s;
    if (!std::holds_alternative<Maintainer::Reboot>(request)) return {Unit{}};
    if (std::exchange(is_locked, false)) return Error{Errc::busy, "dpkg has just begun"};
    reboots.push_back(now);
    return Error{Errc::io, "reboot has failed"};
  }

  Maintainer maintainer;
  Host host{.allowed = true, .announced = true, .connected = true};
  Verb verb = Verb::reboot;
  Instant now = {};
  MachineStatus reported = status_of(host);
  bool is_closed = false, is_locked = false;
  std::vector<Instant> reboots;
};

}  // namespace

TEST_CASE("a proxy is closed before a reboot, and opened if none comes", "[maintenance]") {
  OrderedMachine machine;
  machine.tell(Maintainer::Changed{});
  REQUIRE(machine.is_closed);
  REQUIRE(machine.reboots.empty());
  SECTION("the reboot fails") {
    machine.wake();
    CHECK(machine.reboots == std::vector{Instant{} + 2s});
    machine.wake();
    CHECK(machine.reboots.size() == 1);
  }
  SECTION("the procedure is cancelled") {
    machine.verb = Verb::none;
    machine.wake();
    CHECK(machine.reboots.empty());
  }
  CHECK_FALSE(machine.is_closed);
}

TEST_CASE("a reboot waits for the package manager, with an open proxy", "[maintenance]") {
  OrderedMachine machine;
  machine.is_locked = GENERATE(false, true);
  if (machine.is_locked) {
    machine.tell(Maintainer::Changed{});
    machine.wake();
  }
  machine.host.installs_packages = true;
  machine.tell(Maintainer::Changed{});
  for (int i = 0; i < 5; ++i) machine.wake();
  CHECK(machine.reboots.empty());
  CHECK_FALSE(machine.is_closed);
  CHECK(machine.reported.awaits_packages);
  machine.host.installs_packages = false;
  for (int i = 0; i < 5; ++i) machine.wake();
  CHECK(machine.reboots.size() == 1);
  CHECK_FALSE(machine.reported.awaits_packages);
}
