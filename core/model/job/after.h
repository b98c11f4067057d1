// SPDX-License-Identifier: MPL-2.0
// The dependencies that a job or group waits for before it starts (Job::after): other jobs of its namespace,
// each with the state that it has to reach: "migrate:complete", "db:healthy". core/sched/reconcile/awaited.h
// tells whether it has.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job/job.h"

namespace core::model {

enum class AwaitedState { complete, healthy };
constexpr std::array<std::string_view, 2> words(AwaitedState) { return {"complete", "healthy"}; }

struct Awaited {
  JobId job;
  AwaitedState state = AwaitedState::complete;
};
// A dispatched job that waits for its turn (Parameterized::max_running) waits for "PARENT:max_running".
inline constexpr std::string_view kQueueWait = ":max_running";
inline bool is_queue_wait(std::string_view text) { return text.ends_with(kQueueWait); }

// Errc::invalid if the text is no such condition. An id may contain colons: the last one counts.
Result<Awaited> read_awaited(std::string_view text);

// The dependencies of the group and of its job; each once.
std::vector<std::string> awaited_by(const Job& job, const TaskGroup& group);
// The same for all groups together.
std::vector<std::string> awaited_by(const Job& job);

// Errc::rejected if the job would wait for itself, also through others, or for what can never come: that a
// job which lasts is complete. `find` returns null for a job that does not exist (yet): it may be waited for.
Status check_order(const Job& job, const std::function<JobPtr(const JobKey&)>& find);

}  // namespace core::model
