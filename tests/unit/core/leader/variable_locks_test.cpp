// SPDX-License-Identifier: MPL-2.0
#include "core/leader/variable_locks.h"

#include <catch2/catch.hpp>

#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;

namespace {

struct Door {
  test::MemoryState state;
  leader::VariableLocks locks;
  Instant now{};
  const VariableKey key{"default", "door"};

  void is(std::optional<VariableLock> lock) {
    Variable variable;
    variable.key = key;
    variable.lock = std::move(lock);
    variable.modify_index = {state.index().value + 1};
    const Change change{.index = variable.modify_index,
                        .fact = VariableChanged{std::make_shared<const Variable>(variable)}};
    state.apply({change});
    locks.on_change(change, now);
  }
  std::size_t due() { return locks.take_due(state, now).size(); }
};

const VariableLock kHeld{.id = "mine", .ttl = 15s, .delay = 30s};
const VariableLock kLapsed{.id = "mine", .ttl = 15s, .delay = 30s, .lapsed = true};

}  // namespace

TEST_CASE("a lock lapses when it is not renewed", "[leader][locks]") {
  Door door;
  door.is(kHeld);
  door.now += 14s;
  CHECK(door.due() == 0);
  CHECK(door.locks.renew(door.key, door.now).ok());
  door.now += 14s;
  door.is(kHeld);  // the holder has written to the variable
  door.now += 14s;
  CHECK(door.due() == 0);
  door.now += 1s;
  const auto ended = door.locks.take_due(door.state, door.now);
  REQUIRE(ended.size() == 1);
  CHECK(ended[0].variable == door.key);
  CHECK(ended[0].modify_index == door.state.index());
  CHECK(ended[0].lock_id.empty());
}

TEST_CASE("it is too late to renew a lock whose end is being written", "[leader][locks]") {
  Door door;
  door.is(kHeld);
  door.now += 15s;
  CHECK(door.due() == 1);
  CHECK(door.locks.renew(door.key, door.now).error().code == Errc::conflict);
  CHECK(door.due() == 0);
  door.locks.agenda.close_batch()(false, door.now);
  door.now += 1s;
  CHECK(door.due() == 1);  // the first event was refused
  door.is(kHeld);          // as the holder had written before
  CHECK(door.locks.renew(door.key, door.now).ok());
}

TEST_CASE("the delay of a lapsed lock ends in time, whoever writes to the variable", "[leader][locks]") {
  Door door;
  door.is(kHeld);
  door.now += 15s;
  CHECK(door.due() == 1);
  door.is(kLapsed);
  CHECK(door.locks.renew(door.key, door.now).error().code == Errc::conflict);
  door.now += 29s;
  CHECK(door.due() == 0);
  door.is(kLapsed);
  door.now += 1s;
  CHECK(door.due() == 1);
  door.is(std::nullopt);
  CHECK_FALSE(door.locks.next_deadline());
}

TEST_CASE("a new leader gives every lock its full time", "[leader][locks]") {
  Door door;
  door.is(kHeld);
  door.now += 14s;
  door.locks.rebuild(door.state, door.now);
  door.now += 14s;
  CHECK(door.due() == 0);
  door.now += 1s;
  CHECK(door.due() == 1);
  door.is(kLapsed);
  door.now += 29s;
  door.locks.rebuild(door.state, door.now);
  CHECK(door.locks.next_deadline() == door.now + 30s);
}
