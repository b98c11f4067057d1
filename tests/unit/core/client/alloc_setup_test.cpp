// SPDX-License-Identifier: MPL-2.0
#include "core/client/alloc_setup.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/printers.h"

using namespace core;
using core::client::AllocSetup;

namespace {

// An allocation whose first copy of its predecessor's data is under way.
struct Copying {
  AllocSetup setup{Logger{}};
  AllocSetup::Output out;
  Instant now{};
  AllocId id;

  Copying() {
    const auto job = test::JobBuilder("db")
                         .count(1)
                         .with([](model::Job& j) { j.groups[0].ephemeral_disk.emplace().migrate = true; })
                         .share();
    auto alloc = *test::AllocBuilder(job, test::NodeBuilder(1).share(), 0).share();
    alloc.previous_allocation = AllocId{test::uuid(9)};
    id = alloc.id;
    feed(AllocSetup::Prepare{{std::make_shared<const model::Allocation>(alloc), true}, false});
    answer(AllocSetup::Stage::building);
  }
  void feed(const AllocSetup::Input& input) { out = setup.step(input, {now, {}}); }
  void answer(AllocSetup::Stage stage, Result<std::variant<Unit>> result = std::variant<Unit>{}) {
    REQUIRE(out.calls.started.size() == 1);
    REQUIRE(out.calls.started[0].request.stage == stage);
    feed(AllocSetup::Replied{out.calls.started[0].id, std::move(result)});
  }
  // Returns the number of remarks.
  std::size_t fail(Errc code) {
    answer(AllocSetup::Stage::migrating, Error{code, "no luck"});
    const auto remarks = out.remarks.size();
    answer(AllocSetup::Stage::clearing);
    return remarks;
  }
  void wake() {
    REQUIRE(setup.next_deadline());
    now = *setup.next_deadline();
    feed(client::Woke{});
  }
};

}  // namespace

TEST_CASE("a failed copy of migrating data is repeated, and reported once", "[client]") {
  Copying c;
  for (const std::size_t remarks : {1U, 0U, 0U}) {
    CHECK(c.fail(Errc::unavailable) == remarks);
    CHECK(c.out.prepared.empty());
    c.wake();
  }
  c.answer(AllocSetup::Stage::migrating);
  REQUIRE(c.out.prepared.size() == 1);
  CHECK_THAT(c.out.prepared[0].note, Catch::StartsWith("Migrated"));
}

TEST_CASE("an allocation starts without data that is gone, and says so", "[client]") {
  Copying c;
  c.fail(Errc::not_found);
  REQUIRE(c.out.prepared.size() == 1);
  CHECK_THAT(c.out.prepared[0].note, Catch::StartsWith("Starting without the data"));
}

TEST_CASE("a stopped allocation gives up its copy, unless it hands the data on", "[client]") {
  Copying c;
  c.fail(Errc::unavailable);
  c.feed(AllocSetup::Stopping{c.id, true});
  CHECK(c.out.prepared.empty());
  c.feed(AllocSetup::Stopping{c.id, false});
  CHECK(c.out.prepared.size() == 1);
  CHECK(!c.setup.next_deadline());
}
