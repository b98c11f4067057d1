// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/depends_on.h"

#include <algorithm>
#include <map>

namespace core::model {

std::optional<Dependency> read_dependency(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return std::nullopt;
  const auto state = from_word<GroupState>(text.substr(colon + 1));
  if (!state) return std::nullopt;
  return Dependency{.group = std::string(text.substr(0, colon)), .state = *state};
}

bool may_complete(const TaskGroup& group) {
  return std::ranges::any_of(group.tasks, &Task::may_complete) &&
         std::ranges::all_of(group.tasks, [](const Task& task) {
           return task.may_complete || (task.lifecycle && !task.lifecycle->hook.empty());
         });
}

std::vector<std::string> dependency_faults(const Job& job) {
  std::vector<std::string> out;
  if (std::ranges::all_of(job.groups, [](const TaskGroup& group) { return group.depends_on.empty(); }))
    return out;
  struct Links {
    bool completes = false;
    std::size_t awaited = 0;
    std::vector<std::string_view> waiting;
  };
  std::map<std::string_view, Links> groups;
  for (const auto& group : job.groups) groups[group.name].completes = job.ends() || may_complete(group);
  for (const auto& group : job.groups)
    for (const auto& text : group.depends_on) {
      const auto where = "Task group " + group.name + ": depends_on " + quoted(text) + ": ";
      const auto wanted = read_dependency(text);
      const auto other = wanted ? groups.find(wanted->group) : groups.end();
      if (!wanted) {
        out.push_back(where + R"(expected "GROUP:started", "GROUP:healthy" or "GROUP:complete")");
      } else if (other == groups.end()) {
        out.push_back(where + "the job has no such group");
      } else if (wanted->state == GroupState::complete && !other->second.completes) {
        out.push_back(where + "that group is never complete: set may_complete in its tasks");
      } else {
        other->second.waiting.emplace_back(group.name);
        ++groups[group.name].awaited;
      }
    }
  std::vector<std::string_view> startable;
  for (const auto& [name, links] : groups)
    if (links.awaited == 0) startable.push_back(name);
  while (!startable.empty()) {
    const auto name = startable.back();
    startable.pop_back();
    for (const auto other : groups[name].waiting)
      if (--groups[other].awaited == 0) startable.push_back(other);
  }
  std::string stuck;
  for (const auto& [name, links] : groups)
    if (links.awaited > 0) stuck += (stuck.empty() ? "" : ", ") + quoted(name);
  if (!stuck.empty()) out.push_back("depends_on has a cycle, so these groups would never start: " + stuck);
  return out;
}

}  // namespace core::model
