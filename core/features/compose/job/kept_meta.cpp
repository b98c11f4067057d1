// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/kept_meta.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {
namespace {

constexpr const char* kKeptMeta[] = {model::kRecreatedMeta, model::kStartedMeta, model::kNodesMeta};

bool stops_differently(const model::TaskGroup& registered, const model::TaskGroup& next) {
  return std::ranges::any_of(next.tasks, [&](const model::Task& task) {
    const auto old = std::ranges::find(registered.tasks, task.name, &model::Task::name);
    return old != registered.tasks.end() &&
           (old->kill_signal != task.kill_signal || old->kill_timeout != task.kill_timeout);
  });
}

}  // namespace

void copy_kept_meta(const model::TaskGroup& registered, model::TaskGroup& next) {
  for (const auto* key : kKeptMeta)
    if (const auto found = registered.meta.find(key); found != registered.meta.end())
      next.meta[key] = found->second;
  if (!stops_differently(registered, next)) return;
  const auto mark = registered.meta.find(model::kRecreatedMeta);
  const auto count =
      mark == registered.meta.end() ? 0 : parse_integer<std::uint64_t>(mark->second).value_or(0);
  next.meta[model::kRecreatedMeta] = std::to_string(count + 1);
}

// The values are numbers and ids of nodes, which need no escapes.
void print_kept_meta(const model::Job& job, std::string& text) {
  for (const auto& group : job.groups) {
    std::string lines;
    for (const std::string key : kKeptMeta)
      if (const auto found = group.meta.find(key);
          found != group.meta.end() && found->second.find_first_of("\"\\{\n") == std::string::npos)
        lines += "      " + key + " = \"" + found->second + "\"\n";
    const auto head = "\n  group \"" + group.name + "\" {\n";
    if (const auto at = text.find(head); at != std::string::npos && !lines.empty())
      text.insert(at + head.size(), "    meta {\n" + lines + "    }\n");
  }
}

}  // namespace core::compose
