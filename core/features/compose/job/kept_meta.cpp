// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/kept_meta.h"

#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/features/compose/job_notes.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose {
namespace {

constexpr const char* kKeptMeta[] = {model::kRecreatedMeta, model::kStartedMeta, model::kNodesMeta};

// The keys that the commands of each release know, without kComposePrefix. Never add one to a past release.
constexpr std::string_view kComposePrefix = "compose_";
constexpr std::pair<FeatureLevel, std::string_view> kKeysOfReleases[] = {
    {kLevel5, "dependencies image nodes project recreated renewing run schedule started stopped"},
    {kLevel6, "interval start_interval start_period"}};

bool is_unknown_key(std::string_view key, FeatureLevel sender) {
  return key.starts_with(kComposePrefix) && std::ranges::none_of(kKeysOfReleases, [&](const auto& release) {
           return release.first <= sender && std::ranges::count(ascii::fields(release.second, " "),
                                                                key.substr(kComposePrefix.size())) > 0;
         });
}

// `Part` is a job, a group, a task or a service.
template <class Part>
void keep_unknown_keys(const Part& stored, FeatureLevel sender, Part& sent) {
  for (const auto& [key, value] : stored.meta)
    if (is_unknown_key(key, sender)) sent.meta.emplace(key, value);
  const auto keep_in = [sender](const auto& stored_parts, auto& sent_parts) {
    for (auto& part : sent_parts)
      for (const auto& old : stored_parts)
        if (old.name == part.name) keep_unknown_keys(old, sender, part);
  };
  if constexpr (requires { sent.groups; }) keep_in(stored.groups, sent.groups);
  if constexpr (requires { sent.tasks; }) keep_in(stored.tasks, sent.tasks);
  if constexpr (requires { sent.services; }) keep_in(stored.services, sent.services);
}

// Without this note, the servers would take the job for that of an earlier command.
void print_level_note(const model::Job& job, std::string& text) {
  const auto at = text.find("\n  group \"");
  if (noted_level(job) <= kLevel5 || at == std::string::npos) return;
  text.insert(at, "\n  ui {\n    link {\n      label = \"" + std::string(kLevelNote) +
                      "\"\n      url   = \"" + std::to_string(noted_level(job).value) + "\"\n    }\n  }\n");
}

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

void keep_unknown_meta(const model::Job& stored, FeatureLevel sender, model::Job& sent) {
  keep_unknown_keys(stored, sender, sent);
}

// The values are numbers and ids of nodes, which need no escapes.
void print_kept_meta(const model::Job& job, std::string& text) {
  print_level_note(job, text);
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
