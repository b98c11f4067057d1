// SPDX-License-Identifier: MPL-2.0
// Restarts, stops and signals that one agent has accepted are completed by the next.
#include <catch2/catch.hpp>

#include "tests/unit/core/client/node.h"

using namespace test;

namespace {

const TaskId kAsked{{"a1"}, "main"};

// The agent that follows one which has started the task and then got `input`.
std::unique_ptr<Node> agent_after(const Spec& spec, const Input& input, Duration later = 0s) {
  Node first;
  first.join();
  first.assign({place(spec)}, 10);
  first.start();
  first.feed(input);
  auto next = std::make_unique<Node>(first.disk);
  next->pass(later);
  next->feed(Woke{});
  next->feed(AllocPrepared{kAsked.alloc, core::ok_status()});
  REQUIRE(next->take<AttachTask>());
  return next;
}

Spec batch_without_attempts() {
  Spec spec;
  spec.job.type = "batch";
  spec.group().restart_policy = policy(0, 30min, 15s, "fail");
  return spec;
}

}  // namespace

TEST_CASE("a restart goes on after a restart of the agent", "[client][intent]") {
  const auto node =
      agent_after(batch_without_attempts(),
                  RestartAsked{.alloc = kAsked.alloc, .task = "", .all = GENERATE(false, true)});
  if (GENERATE(false, true)) {  // the task still runs, and may not have got the signal
    node->feed(TaskAttached{kAsked, 1, {"{}"}});
    CHECK(node->take<KillTask>());
  }
  node->exit(GENERATE(0, 130));
  CHECK(node->take<StartTask>().value().run == 2);
  CHECK(node->state().restarts == 1);
}

TEST_CASE("the next agent waits for the rest of the shutdown delay", "[client][intent]") {
  auto spec = batch_without_attempts();
  spec.task().shutdown_delay = 10s;
  const auto node = agent_after(spec, RestartAsked{.alloc = kAsked.alloc, .task = ""}, 4s);
  node->feed(TaskAttached{kAsked, 1, {"{}"}});
  node->run(5s);
  CHECK_FALSE(node->take<KillTask>());
  node->run(1s);
  CHECK(node->take<KillTask>());
  node->exit(0);
  CHECK(node->take<StartTask>());
}

TEST_CASE("a task that was ended for its checks has not done its work", "[client][intent]") {
  const auto node =
      agent_after(batch_without_attempts(),
                  TaskUnhealthy{.task = kAsked, .reason = "check", .for_good = GENERATE(false, true)});
  node->exit(0);
  CHECK(node->state().failed);
}

TEST_CASE("what is asked while a task is looked for is done when it is found", "[client][intent]") {
  const auto second = agent_after({}, Woke{});
  second->feed(SignalAsked{.alloc = kAsked.alloc, .task = "", .signal = "SIGHUP"});
  second->feed(RestartAsked{.alloc = kAsked.alloc, .task = ""});
  Node third(second->disk);
  third.feed(Woke{});
  third.feed(AllocPrepared{kAsked.alloc, core::ok_status()});
  third.feed(TaskAttached{kAsked, 1, {"{}"}});
  CHECK(third.take<SignalTask>());
  CHECK(third.take<KillTask>());
}

TEST_CASE("a task that ended with its machine waits for the servers, however often the agent starts",
          "[client][intent]") {
  const auto second = agent_after({}, Woke{});
  if (GENERATE(false, true))
    second->feed(TaskLost{kAsked, 1, {core::Errc::not_found, "gone"}});
  else
    second->feed(TaskExited{
        kAsked, 1, {.exit_code = 143, .signal = 15, .oom_killed = false, .error = "", .interrupted = true}});
  CHECK_FALSE(second->take<StartTask>());
  Node third(second->disk);
  third.join();
  third.feed(AllocPrepared{kAsked.alloc, core::ok_status()});
  CHECK_FALSE(third.take<StartTask>());
  third.assign({place({})}, 10);
  CHECK(third.take<StartTask>());
}
