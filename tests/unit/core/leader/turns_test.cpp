// SPDX-License-Identifier: MPL-2.0
#include "core/leader/turns.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;
using namespace std::chrono_literals;

namespace {

struct Group {
  test::MemoryState state;
  leader::Turns turns;
  Instant now{1h};
  std::vector<AllocPtr> allocs;

  explicit Group(std::int64_t max_parallel) {
    const auto node = test::NodeBuilder(1).share();
    const auto job = test::JobBuilder("web").update(max_parallel, 30s).share();
    for (std::uint64_t i = 0; i < 3; ++i) {
      allocs.push_back(test::AllocBuilder(job, node, i).client(ClientStatus::running).share());
      state.put(allocs.back());
    }
  }
  bool take(std::size_t who, bool has_one = false) {
    const auto taken = turns.take(state, *allocs[who], has_one, now);
    if (!taken.ok()) CHECK(taken.error().code == Errc::conflict);
    return taken.ok();
  }
};

}  // namespace

TEST_CASE("as many instances restart at a time as the update block says", "[leader][turns]") {
  Group one(1), two(2), all(0);
  CHECK(one.take(0));
  CHECK_FALSE(one.take(1));
  CHECK(one.take(0));  // asks again
  one.turns.end(one.allocs[0]->id);
  CHECK(one.take(1));
  CHECK(two.take(0));
  CHECK(two.take(1));
  CHECK_FALSE(two.take(2));
  for (std::size_t i = 0; i < 3; ++i) CHECK(all.take(i));
}

TEST_CASE("a turn lapses when it is not requested again", "[leader][turns]") {
  Group group(1);
  CHECK(group.take(0));
  group.now += leader::Turns::kLast - 1s;
  CHECK_FALSE(group.take(1));
  CHECK(group.take(0, true));
  group.now += leader::Turns::kLast - 1s;
  CHECK_FALSE(group.take(1));
  group.now += 1s;
  CHECK(group.take(1));
}

TEST_CASE("an instance that does not come up holds the others back", "[leader][turns]") {
  Group group(1);
  auto starting = *group.allocs[2];
  starting.client_status = ClientStatus::pending;
  group.state.put(std::make_shared<const Allocation>(starting));
  CHECK_FALSE(group.take(0));
  starting.desired_status = DesiredStatus::stop;
  group.state.put(std::make_shared<const Allocation>(starting));
  CHECK(group.take(0));
}

TEST_CASE("an instance that has failed holds the others back until it is replaced", "[leader][turns]") {
  Group group(1);
  auto failed = *group.allocs[2];
  failed.client_status = ClientStatus::failed;
  group.state.put(std::make_shared<const Allocation>(failed));
  CHECK_FALSE(group.take(0));
  failed.next_allocation = AllocId{test::uuid(77)};
  group.state.put(std::make_shared<const Allocation>(failed));
  CHECK(group.take(0));
}

TEST_CASE("a new leader waits for those who have a turn", "[leader][turns]") {
  Group group(1);
  group.turns = leader::Turns(group.now);
  CHECK_FALSE(group.take(1));
  CHECK(group.take(0, true));
  group.now += leader::Turns::kLast - 1s;
  CHECK(group.take(0, true));
  group.now += 1s;
  CHECK_FALSE(group.take(1));
}
