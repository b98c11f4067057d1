// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/packed_states.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::model;

namespace {

TaskStates eventful() {
  TaskStates out;
  out["waiting"] = {};
  out["server"] = {.state = TaskStatus::dead,
                   .failed = true,
                   .restarts = 1ULL << 40,
                   .last_restart = {{1}},
                   .started_at = {{2}},
                   .finished_at = {{3}},
                   .events = {{"Received", {4}, "Task received by client", {}},
                              {"Terminated", {-5}, "", {{"exit_code", "0"}, {"", std::string("a\0b", 3)}}},
                              {"Driver", {6}, std::string(70'000, 'x'), {{"Started", "Received"}}}}};
  return out;
}

}  // namespace

TEST_CASE("packed task states are what they were, with usual texts and others", "[model][packed]") {
  const PackedStates packed(eventful());
  CHECK(detail::equal(packed.unpack(), eventful()));
  CHECK(to_json(packed) == to_json(eventful()));
  CHECK(to_compact_json(packed) == to_compact_json(eventful()));
  CHECK(from_json<PackedStates>(to_compact_json(eventful())).value() == packed);
}

TEST_CASE("packed task states are equal only if the states are", "[model][packed]") {
  auto other = eventful();
  CHECK(PackedStates(other) == PackedStates(eventful()));
  other["server"].events[1].details["exit_code"] = "1";
  CHECK_FALSE(PackedStates(other) == PackedStates(eventful()));
  CHECK_FALSE(PackedStates() == PackedStates(eventful()));
}

TEST_CASE("no task states are empty, however they were made", "[model][packed]") {
  CHECK(PackedStates(TaskStates{}).empty());
  CHECK(PackedStates().unpack().empty());
  CHECK(from_json<PackedStates>("{}").value() == PackedStates());
  CHECK_FALSE(from_json<PackedStates>(R"({"t":{"State":"asleep"}})").ok());
}
