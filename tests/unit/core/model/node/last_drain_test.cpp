// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/last_drain.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::model;

namespace {

struct Story {
  NodeEvents events;
  Story& add(const char* message, const char* subsystem = "Drain") {
    const WallTime at{static_cast<std::int64_t>(events.size() + 1) * 1'000'000'000};
    events.push_back(NodeEvent{
        .message = message, .subsystem = subsystem, .details = {}, .timestamp = {at}, .create_index = {}});
    return *this;
  }
};
std::int64_t seconds(Timestamp t) { return t.at.ns / 1'000'000'000; }

}  // namespace

TEST_CASE("the last drain is under way, complete or called off", "[model]") {
  Story story;
  CHECK(!last_drain(story.add("Node registered", "Cluster").events));
  const auto begun = last_drain(story.add("Node drain strategy set").events);
  REQUIRE(begun);
  CHECK(begun->status == DrainStatus::draining);
  CHECK(seconds(begun->started_at) == 2);

  SECTION("complete, also when the order is taken back afterwards") {
    const auto over = last_drain(story.add("Node drain complete").add("Node drain disabled").events);
    CHECK(over->status == DrainStatus::complete);
    CHECK(seconds(over->started_at) == 2);
    CHECK(seconds(over->updated_at) == 3);
  }
  SECTION("called off") {
    const auto over = last_drain(story.add("Node drain stategy updated").add("Node drain disabled").events);
    CHECK(over->status == DrainStatus::canceled);
    CHECK(seconds(over->updated_at) == 4);
  }
  SECTION("the next one counts") {
    const auto next = last_drain(story.add("Node drain complete").add("Node drain strategy set").events);
    CHECK(next->status == DrainStatus::draining);
    CHECK(seconds(next->started_at) == 4);
  }
}

TEST_CASE("the last drain has the reason that was given for it", "[model]") {
  Story story;
  auto begun = *story.add("Node drain strategy set").events.back();
  begun.details = {{"message", "a new disk"}};
  story.events.back() = begun;
  CHECK(last_drain(story.add("Node drain complete").events)->meta.at("message") == "a new disk");
}

TEST_CASE("what is told of the last drain is dropped last", "[model]") {
  Story story;
  story.add("Node drain strategy set")
      .add("Node drain complete")
      .add("Node drain strategy set")
      .add("Node drain complete");
  CHECK(least_missed(story.events) == 0);  // of the drain before it
  story.events.erase(story.events.begin(), story.events.begin() + 2);
  story.add("Node re-registered", "Cluster");
  CHECK(least_missed(story.events) == 2);
}
