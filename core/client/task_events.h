// SPDX-License-Identifier: MPL-2.0
// The events of a task, with the types and texts that API clients know. Only the newest are kept.
#pragma once

#include <string>
#include <string_view>

#include "core/client/records.h"
#include "core/model/log/origin.h"

namespace core::client::events {

// AllocRunner also reports this as the description of the allocation.
inline constexpr const char* kRanOut = "allocation exceeded max_run_duration";

model::TaskEvent received(WallTime at);
model::TaskEvent setup(std::string_view message, WallTime at);
model::TaskEvent remark(std::string_view type, std::string_view text, WallTime at);
model::TaskEvent setup_failed(std::string_view error, WallTime at);
model::TaskEvent invalid(std::string_view error, WallTime at);
model::TaskEvent artifact_failed(std::string_view error, WallTime at);
model::TaskEvent driver_failed(std::string_view error, WallTime at);
model::TaskEvent started(WallTime at);
model::TaskEvent terminated(const ExitResult& result, WallTime at);
model::TaskEvent restarting(std::string_view reason, Duration delay, WallTime at);
model::TaskEvent not_restarting(std::string_view reason, WallTime at);
model::TaskEvent restart_signaled(std::string_view reason, WallTime at, const model::Origin& by = {});
model::TaskEvent signaling(std::string_view signal, WallTime at);
model::TaskEvent waiting_for_shutdown_delay(Duration delay, WallTime at);
model::TaskEvent killing(Duration timeout, WallTime at);
model::TaskEvent killed(WallTime at);
model::TaskEvent sibling_failed(std::string_view sibling, WallTime at);
model::TaskEvent leader_dead(WallTime at);
model::TaskEvent main_tasks_dead(WallTime at);
model::TaskEvent not_restored(WallTime at);
// The allocation has exceeded max_run_duration. The task counts as failed.
model::TaskEvent ran_out(WallTime at);
// The task counts as failed.
model::TaskEvent given_up(std::string_view reason, WallTime at);
model::TaskEvent caused(model::TaskEvent event, model::EventCause cause);
bool is_ran_out(const model::TaskEvent& event);
bool fails_task(const model::TaskEvent& event);

// Appends and drops the oldest beyond limits::kTaskEventsKept.
void append(model::TaskState& state, model::TaskEvent event);

}  // namespace core::client::events
