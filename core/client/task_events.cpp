// SPDX-License-Identifier: MPL-2.0
#include "core/client/task_events.h"

#include "core/base/limits.h"
#include "core/model/alloc/hand_over.h"

namespace core::client::events {
namespace {

using Details = std::map<std::string, std::string>;

model::TaskEvent event(std::string_view type, WallTime at, Details details = {}) {
  model::TaskEvent made{std::string(type), at, "", std::move(details)};
  made.display_message = model::display_message(made);
  return made;
}

}  // namespace

model::TaskEvent received(WallTime at) { return event("Received", at); }

model::TaskEvent setup(std::string_view message, WallTime at) {
  return event("Task Setup", at, {{"message", std::string(message)}});
}

model::TaskEvent remark(std::string_view type, std::string_view text, WallTime at) {
  return event(type, at, {{type == "Driver" ? "driver_message" : "message", std::string(text)}});
}

model::TaskEvent setup_failed(std::string_view error, WallTime at) {
  return event("Setup Failure", at, {{"setup_error", std::string(error)}, {"fails_task", "true"}});
}

model::TaskEvent invalid(std::string_view error, WallTime at) {
  return event("Failed Validation", at, {{"validation_error", std::string(error)}});
}

model::TaskEvent artifact_failed(std::string_view error, WallTime at) {
  return event("Failed Artifact Download", at, {{"download_error", std::string(error)}});
}

model::TaskEvent driver_failed(std::string_view error, WallTime at) {
  return event("Driver Failure", at, {{"driver_error", std::string(error)}});
}

model::TaskEvent started(WallTime at) { return event("Started", at); }

model::TaskEvent terminated(const ExitResult& result, WallTime at) {
  return event("Terminated", at,
               {{"exit_code", std::to_string(result.exit_code)},
                {"signal", std::to_string(result.signal)},
                {"oom_killed", result.oom_killed ? "true" : "false"},
                {"exit_message", result.error.empty() && result.oom_killed ? "OOM Killed" : result.error}});
}

model::TaskEvent restarting(std::string_view reason, Duration delay, WallTime at) {
  return event("Restarting", at,
               {{"restart_reason", std::string(reason)}, {"start_delay", std::to_string(delay.count())}});
}

model::TaskEvent not_restarting(std::string_view reason, WallTime at) {
  return event("Not Restarting", at, {{"restart_reason", std::string(reason)}, {"fails_task", "true"}});
}

model::TaskEvent restart_signaled(std::string_view reason, WallTime at, const model::Origin& by) {
  auto out = event("Restart Signaled", at, {{"restart_reason", std::string(reason)}});
  // All who may read the job see the event. So with ACLs it has neither the token's name nor the address.
  if (!by.accessor.empty())
    out.details[model::kAskedByToken] = by.accessor;
  else if (!by.address.empty())
    out.details[model::kAskedFrom] = by.address;
  return out;
}

model::TaskEvent signaling(std::string_view signal, WallTime at) {
  return event("Signaling", at, {{"signal", std::string(signal)}});
}

model::TaskEvent waiting_for_shutdown_delay(Duration delay, WallTime at) {
  return event(
      "Waiting for shutdown delay", at,
      {{"message", "Waiting for shutdown_delay of " + format_duration(delay) + " before killing the task."}});
}

model::TaskEvent killing(Duration timeout, WallTime at) {
  if (timeout <= Duration::zero()) return event("Killing", at);
  return event("Killing", at, {{"kill_timeout", format_duration(timeout)}});
}

model::TaskEvent killed(WallTime at) { return event("Killed", at); }

model::TaskEvent sibling_failed(std::string_view sibling, WallTime at) {
  return event("Sibling Task Failed", at, {{"failed_sibling", std::string(sibling)}});
}

model::TaskEvent leader_dead(WallTime at) { return event("Leader Task Dead", at); }

model::TaskEvent main_tasks_dead(WallTime at) { return event("Main Tasks Dead", at); }

model::TaskEvent not_restored(WallTime at) {
  return event("Failed Restoring Task", at,
               {{"message", "failed to restore task; will not run until server is contacted"}});
}

model::TaskEvent ran_out(WallTime at) {
  return event("Killing", at, {{"kill_reason", kRanOut}, {"fails_task", "true"}});
}

model::TaskEvent given_up(std::string_view reason, WallTime at) {
  return event("Killing", at, {{"kill_reason", std::string(reason)}, {"fails_task", "true"}});
}

model::TaskEvent caused(model::TaskEvent event, model::EventCause cause) {
  event.details[model::kCauseDetail] = to_word(cause);
  return event;
}

bool is_ran_out(const model::TaskEvent& event) {
  const auto reason = event.details.find("kill_reason");
  return reason != event.details.end() && reason->second == kRanOut;
}

bool fails_task(const model::TaskEvent& event) {
  const auto fails = event.details.find("fails_task");
  return fails != event.details.end() && fails->second == "true";
}

void append(model::TaskState& state, model::TaskEvent event) {
  state.events.push_back(std::move(event));
  if (state.events.size() <= limits::kTaskEventsKept) return;
  state.events.erase(state.events.begin() + (model::tells_of_data_left_behind(state.events.front()) ? 1 : 0));
}

}  // namespace core::client::events
