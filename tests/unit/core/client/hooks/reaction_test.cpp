// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/reaction.h"

#include <catch2/catch.hpp>

using namespace core::client::hooks;
using namespace std::chrono_literals;
using core::model::Template;

namespace {

constexpr core::Instant kStart{1h};

Template reacting(const std::string& mode, const std::string& signal = "", core::Duration splay = 0s) {
  Template out;
  out.change_mode = mode;
  out.change_signal = signal;
  out.splay = splay;
  return out;
}

}  // namespace

TEST_CASE("a restart wins over signals, and each signal is sent once", "[client][template]") {
  Reactions reactions{core::Rng(1)};
  const auto hup = reacting("signal", "SIGHUP"), again = reacting("signal", "SIGHUP"),
             restart = reacting("restart"), noop = reacting("noop");
  reactions.changed({&hup, &again, &noop}, kStart);
  const auto first = reactions.take(kStart);
  REQUIRE(first);
  CHECK_FALSE(first->restart);
  CHECK(first->signals == std::set<std::string>{"SIGHUP"});
  reactions.changed({&hup, &restart}, kStart);
  const auto second = reactions.take(kStart);
  REQUIRE(second);
  CHECK(second->restart);
  CHECK(second->signals.empty());
  reactions.changed({&noop}, kStart);
  CHECK_FALSE(reactions.next_deadline());
}

TEST_CASE("scripts run once each, and a restart in turn leaves signals and scripts alone",
          "[client][template]") {
  Reactions reactions{core::Rng(1)};
  auto reload = reacting("script"), other = reload, rolling = reacting("rolling"),
       restart = reacting("restart");
  reload.change_script = core::model::ChangeScript{.command = "/bin/reload", .args = {}};
  other.change_script = core::model::ChangeScript{.command = "/bin/other", .args = {}};
  reactions.changed({&reload, &reload, &other, &rolling}, kStart);
  const auto first = reactions.take(kStart);
  REQUIRE(first);
  CHECK(first->scripts.size() == 2);
  CHECK(first->restart_in_turn);
  reactions.changed({&reload, &rolling, &restart}, kStart);
  const auto second = reactions.take(kStart);
  REQUIRE(second);
  CHECK(second->restart);
  CHECK_FALSE(second->restart_in_turn);
  CHECK(second->scripts.empty());
}

TEST_CASE("tasks react after a while of their own, to all that changed by then", "[client][template]") {
  Reactions reactions{core::Rng(7)};
  const auto slow = reacting("signal", "SIGHUP", 5s), other = reacting("signal", "SIGUSR1", 5s);
  reactions.changed({&slow}, kStart);
  const auto due = reactions.next_deadline();
  REQUIRE(due);
  CHECK(*due > kStart);
  CHECK(*due <= kStart + 5s);
  reactions.changed({&other}, kStart + 1ms);
  CHECK(reactions.next_deadline() == due);
  CHECK_FALSE(reactions.take(*due - 1ns));
  CHECK(reactions.take(*due)->signals.size() == 2);
}

TEST_CASE("rendering waits until changes pause, but no longer than the maximum", "[client][template]") {
  Debounce debounce(5s, 12s);
  CHECK_FALSE(debounce.next_deadline());
  debounce.changed(kStart);
  CHECK(debounce.next_deadline() == kStart + 5s);
  debounce.changed(kStart + 4s);
  CHECK(debounce.next_deadline() == kStart + 9s);
  debounce.changed(kStart + 8s);
  CHECK(debounce.next_deadline() == kStart + 12s);
  debounce.reset();
  CHECK_FALSE(debounce.next_deadline());
}
