// SPDX-License-Identifier: MPL-2.0
#include "core/history/wording.h"

#include <catch2/catch.hpp>

#include "core/client/task_events.h"
#include "tests/support/builders.h"

using namespace core;
namespace events = core::client::events;

namespace {

// What is said of an allocation whose task fails after these events.
std::string failure_after(std::vector<model::TaskEvent> all) {
  const auto was =
      test::AllocBuilder(test::JobBuilder("web").share(), test::NodeBuilder(1).share(), 0).build();
  auto now = was;
  now.client_status = model::ClientStatus::failed;
  all.push_back(events::terminated({.exit_code = 130, .error = {}}, {}));
  for (auto& event : all) event.display_message = model::display_message(event);
  model::TaskStates states;
  states["t"].failed = true;
  states["t"].events = std::move(all);
  now.task_states = states;
  history::HistoryEntries said;
  history::say_changed(&was, now, said);
  REQUIRE(said.size() == 1);
  return said[0].what;
}

}  // namespace

TEST_CASE("a task that its node has ended is told with the node's reason", "[history]") {
  const auto started = events::started({});
  const auto restart = events::restart_signaled("a check fails", {});
  CHECK(failure_after({started, events::ran_out({})}) ==
        "failed: task t: allocation exceeded max_run_duration");
  CHECK(failure_after({started, restart, events::killing({}, {})}) == "failed: task t: a check fails");
  CHECK(failure_after({started, restart, started}) == "failed: task t: Exit Code: 130");
}
