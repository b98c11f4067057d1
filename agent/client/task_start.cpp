// SPDX-License-Identifier: MPL-2.0
#include "agent/client/task_start.h"

#include <utility>

#include "core/client/task_events.h"

namespace agent::client {

namespace cc = core::client;

TaskStart::TaskStart(net::uv::Loop& loop, const StartSteps& steps, Driver& driver, TaskSpec spec, Tell tell)
    : loop_(loop), steps_(steps), driver_(driver), spec_(std::move(spec)), tell_(std::move(tell)) {
  go_on();
}

void TaskStart::go_on() {
  while (next_ != steps_.end()) {
    step_ = (next_++)->second(
        spec_,
        {.tell =
             [this](std::string type, std::string text) {
               tell_(cc::TaskRemark{.task = spec_.id, .type = std::move(type), .text = std::move(text)});
             },
         .done = lifetime_.guard(
             [this](std::optional<SetupFailure> failure) { step_done(std::move(failure)); })});
    if (step_) return;
  }
  task_ = driver_.start(std::move(spec_), tell_);
}

// The step is still executing this callback, so it is destroyed in the next turn of the loop.
void TaskStart::step_done(std::optional<SetupFailure> failure) {
  loop_.defer([over = std::move(step_)] {});
  if (failure) return fail(std::move(*failure));
  go_on();
}

// Must be the last call of its caller: `tell` may destroy this object.
void TaskStart::fail(SetupFailure failure) {
  const auto tell = tell_;
  tell(cc::TaskStartFailed{.task = spec_.id,
                           .run = spec_.run,
                           .error = std::move(failure.error),
                           .invalid = false,
                           .recoverable = failure.recoverable,
                           .event = std::move(failure.event)});
}

void TaskStart::give_up_start() {
  if (task_) return task_->give_up_start();
  if (!step_) return;
  step_.reset();
  lifetime_.renew();
  const auto word = cc::events::setup("Task start cancelled", loop_.wall());
  loop_.defer(lifetime_.guard([this, word] {
    fail(
        {.error = {core::Errc::unavailable, "the start was cancelled"}, .recoverable = false, .event = word});
  }));
}

void TaskStart::kill(int signal, core::Duration grace) {
  if (task_) task_->kill(signal, grace);
}

core::Status TaskStart::signal(int signal) {
  return task_ ? task_->signal(signal) : core::Error{core::Errc::not_found, "task is not running"};
}

void TaskStart::guard_lease() {
  if (task_) task_->guard_lease();
}

void TaskStart::stop_with(const StopRules& rules) {
  if (task_)
    task_->stop_with(rules);
  else
    spec_.stop = rules;
}

void TaskStart::confine(const std::string& cores) {
  if (task_)
    task_->confine(cores);
  else
    spec_.cores = cores;
}

ReadUse TaskStart::use() const { return task_ ? task_->use() : nullptr; }

std::optional<TaskAddress> TaskStart::address() const { return task_ ? task_->address() : std::nullopt; }

core::Result<std::unique_ptr<CommandRun>> TaskStart::run_inside(const InsideCommand& command,
                                                                std::function<void(CommandEnd)> done) {
  if (!task_) return core::Error{core::Errc::unavailable, "the task has not started yet"};
  return task_->run_inside(command, std::move(done));
}

core::Result<std::unique_ptr<CommandSession>> TaskStart::open_inside(const InsideCommand& command,
                                                                     bool terminal, SessionOutlets outlets) {
  if (!task_) return core::Error{core::Errc::unavailable, "the task has not started yet"};
  return task_->open_inside(command, terminal, std::move(outlets));
}

}  // namespace agent::client
