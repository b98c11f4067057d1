// SPDX-License-Identifier: MPL-2.0
#include "core/leader/agenda.h"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;

TEST_CASE("a subject is due only after the outcome of its last proposal", "[leader]") {
  core::leader::Agenda<int> agenda;
  const core::Instant now{1h};
  agenda.await_outcome(1);
  const auto first = agenda.close_batch();
  agenda.await_outcome(1);
  const auto second = agenda.close_batch();
  first(true, now);
  CHECK_FALSE(agenda.next());
  SECTION("a refusal is followed by a pause") {
    second(false, now);
    CHECK(agenda.next() == now + 1s);
  }
  SECTION("a look that was asked for meanwhile is kept") {
    agenda.look_by(1, now);
    CHECK(agenda.take_due(now + 1h).empty());
    second(true, now);
    CHECK(agenda.next() == now);
  }
}
