// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/task_end.h"

#include <catch2/catch.hpp>

using namespace core::model;

namespace {

TaskState ended(const std::vector<const char*>& events, bool failed = false) {
  TaskState state;
  state.state = TaskStatus::dead;
  state.failed = failed;
  for (const auto* type : events)
    state.events.push_back({.type = type, .time = {}, .display_message = {}, .details = {}});
  return state;
}

}  // namespace

TEST_CASE("what was killed before it was done was interrupted, unless its own group had no more use for it",
          "[model]") {
  CHECK(!interrupted({}));
  CHECK(!interrupted({{"main", ended({"Started", "Terminated"})}}));
  CHECK(!interrupted({{"main", ended({"Started", "Terminated", "Not Restarting"}, true)}}));
  CHECK(interrupted({{"main", ended({"Started", "Killing", "Terminated", "Killed"})}}));
  CHECK(interrupted({{"main", ended({"Received", "Killed"})}, {"other", ended({"Started", "Terminated"})}}));
  for (const auto* rule : {"Leader Task Dead", "Main Tasks Dead"})
    CHECK(!interrupted({{"main", ended({"Started", "Terminated"})},
                        {"log", ended({"Started", rule, "Killing", "Terminated", "Killed"})}}));
}
