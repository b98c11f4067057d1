// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/host.h"

#include <algorithm>
#include <utility>

#include "tests/sim/client/checkers.h"
#include "tests/support/client_disk.h"

namespace sim::client {
namespace {

using namespace std::chrono_literals;
using namespace core::client;

constexpr core::Duration kStepMost = 30ms, kStartMost = 300ms;

}  // namespace

void Host::start_agent() {
  if (client_) return;
  world_.say("the agent starts");
  up_since_ = world_.now();
  client_ = std::make_unique<Client>(Config{}, disk_, rng_.fork(), core::Logger{},
                                     Now{world_.now(), world_.wall()});
  feed(Woke{});
}

void Host::kill_agent() {
  world_.say("the agent is killed");
  client_.reset();
  up_since_.reset();
  woken_at_.reset();
  ++life_;
}

void Host::in(core::Duration delay, std::function<void()> event) {
  world_.after(delay, [this, life = life_, event = std::move(event)] {
    if (life == life_) event();
  });
}

void Host::in_turn(core::Instant& last, std::function<void()> event) {
  last = std::max(last, world_.now() + rng_.jitter(kStepMost));
  in(last - world_.now(), std::move(event));
}

void Host::feed(const Input& input) {
  auto out = client_->step(input, {world_.now(), world_.wall()});
  for (const auto& action : out.save.then)
    if (const auto* order = std::get_if<StartTask>(&action))
      if (auto breach = check_start(*order, world_.wall()); !breach.empty()) world_.fail(std::move(breach));
  for (const auto& request : out.send) send(request);
  if (!out.save.empty()) save(std::move(out.save));
  wake();
}

void Host::wake() {
  const auto deadline = client_->next_deadline();
  if (!deadline || (woken_at_ && *woken_at_ <= *deadline)) return;
  woken_at_ = std::max(*deadline, world_.now() + core::Duration(1));
  in(*woken_at_ - world_.now(), [this] {
    if (woken_at_ != world_.now()) return;
    woken_at_.reset();
    feed(Woke{});
  });
}

void Host::send(const Request& request) {
  in_turn(last_request_, [this, request] {
    servers_.take(request, [this, life = life_](const Input& reply) {
      if (life == life_) in_turn(last_reply_, [this, reply] { feed(reply); });
    });
  });
}

// In two events, so that the agent can be killed between the records and their actions.
void Host::save(Save save) {
  in_turn(last_save_, [this, records = std::move(save.records)] {
    for (const auto& record : records) test::remember(disk_, record);
  });
  in_turn(last_save_, [this, actions = std::move(save.then)] {
    for (const auto& action : actions) std::visit([this](const auto& one) { carry_out(one); }, action);
  });
}

void Host::answer(Input input) {
  in(rng_.jitter(kStartMost), [this, input = std::move(input)] { feed(input); });
}

void Host::carry_out(const PrepareAlloc& order) { answer(AllocPrepared{order.alloc->id, core::ok_status()}); }

void Host::carry_out(const RemoveAlloc& order) { answer(AllocRemoved{order.alloc, core::ok_status()}); }

void Host::carry_out(const StartTask& order) {
  if (rng_.chance(50))
    return answer(TaskStartFailed{
        .task = order.task, .run = order.run, .error = {core::Errc::io, "no image"}, .recoverable = true});
  in(rng_.jitter(kStartMost), [this, order] {
    if (auto breach = check_start_order(*order.alloc, servers_, processes_); !breach.empty())
      return world_.fail(std::move(breach));
    processes_.start(order);
    if (!world_.broken().empty()) return;
    watch(order.task, *processes_.find(order.task, order.run));
    feed(TaskStarted{order.task, order.run, {"{}"}});
  });
}

void Host::carry_out(const AttachTask& order) {
  auto* const process = processes_.find(order.task, order.run);
  if (process == nullptr) return feed(TaskNeverStarted{order.task, order.run});
  if (process->ended) return feed(TaskExited{order.task, order.run, process->result});
  watch(order.task, *process);
  feed(TaskAttached{order.task, order.run, {"{}"}});
}

void Host::watch(const TaskId& task, Process& process) {
  process.on_end = [this, life = life_, task](const Process& ended) {
    if (life == life_) feed(TaskExited{task, ended.run, ended.result});
  };
}

}  // namespace sim::client
