// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/chain.h"

#include <algorithm>
#include <tuple>

#include "core/model/job/after.h"

namespace core::model {
namespace {

// The prefix keeps a task's own keys apart from the details that have a meaning, such as "exit_code".
constexpr std::string_view kResultType = "Result", kKeyPrefix = "result.";

}  // namespace

TaskEvent result_event(const std::map<std::string, std::string>& values, WallTime now) {
  TaskEvent out{.type = std::string(kResultType), .time = now, .display_message = "Passes on", .details = {}};
  for (const auto& [key, value] : values) {
    out.display_message += (out.details.empty() ? " " : ", ") + key;
    out.details[std::string(kKeyPrefix) + key] = value;
  }
  return out;
}

std::vector<JobId> jobs_followed(const Job& job) {
  std::vector<JobId> out;
  if (!job.parameterized || job.dispatched) return out;
  for (const auto& text : job.after)
    if (const auto awaited = read_awaited(text); awaited.ok() && awaited->state == AwaitedState::complete)
      out.push_back(awaited->job);
  return out;
}

std::map<std::string, std::string> result_of(std::vector<AllocPtr> allocs) {
  std::sort(allocs.begin(), allocs.end(), [](const AllocPtr& a, const AllocPtr& b) {
    return std::tie(a->name, a->create_index, a->id) < std::tie(b->name, b->create_index, b->id);
  });
  std::map<std::string, std::string> out;
  for (const auto& alloc : allocs) {
    if (alloc->client_status != ClientStatus::complete) continue;
    for (const auto& [task, state] : alloc->task_states.unpack())
      for (const auto& event : state.events)
        for (const auto& [key, value] : event.details)
          if (event.type == kResultType && key.starts_with(kKeyPrefix))
            out[key.substr(kKeyPrefix.size())] = value;
  }
  return out;
}

Dispatch next_in_chain(const Job& follower, const Job& complete,
                       const std::map<std::string, std::string>& result) {
  const auto& wanted = *follower.parameterized;
  Dispatch out;
  out.token = "after " + complete.id.text;
  if (wanted.payload != "forbidden") out.payload = complete.payload;
  for (const auto* keys : {&wanted.meta_required, &wanted.meta_optional})
    for (const auto& key : *keys) {
      if (const auto own = complete.meta.find(key); own != complete.meta.end()) out.meta[key] = own->second;
      if (const auto told = result.find(key); told != result.end()) out.meta[key] = told->second;
    }
  return out;
}

}  // namespace core::model
