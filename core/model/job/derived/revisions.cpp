// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/derived/revisions.h"

#include <algorithm>

#include "core/model/job/derived/seeded_mount.h"

namespace core::model {
namespace {

constexpr char kBaseSeparator = '~';
// No attachment has the empty name.
constexpr const char* kRevisionsEntry = "";

}  // namespace

bool is_in_place_revision(std::string_view revision) {
  return revision.find(kBaseSeparator) != revision.npos;
}

std::string base_revision(std::string_view revision) {
  if (!is_in_place_revision(revision)) return std::string(revision);
  revision.remove_prefix(revision.find(kBaseSeparator) + 1);
  std::string base(revision.substr(0, revision.find('@')));
  std::ranges::replace(base, '=', '@');
  return base;
}

std::string revision_after(std::string_view previous, const std::string& random) {
  auto base = base_revision(previous);
  std::ranges::replace(base, '@', '=');
  return random + kBaseSeparator + base;
}

bool changes_in_place(const Task& task, const Attach& use) {
  return use.destination.starts_with('/') && (!use.writable || seeded_mount(task, use) != nullptr);
}

std::vector<Attach> attachments_as_created(const Task& task) {
  auto out = task.attachments;
  for (auto& use : out)
    if (changes_in_place(task, use)) use.revision = base_revision(use.revision);
  return out;
}

Revisions mounted_revisions(const Task& task) {
  Revisions out;
  for (const auto& use : task.attachments)
    if (changes_in_place(task, use)) out.emplace(use.name, use.revision);
  return out;
}

bool same_mounted_revisions(const TaskGroup& a, const TaskGroup& b) {
  return std::ranges::all_of(a.tasks, [&](const Task& task) {
    const auto other = std::ranges::find(b.tasks, task.name, &Task::name);
    return other != b.tasks.end() && mounted_revisions(task) == mounted_revisions(*other);
  });
}

void add_revisions(const Task& task, AttachmentContents& contents) {
  for (const auto& use : task.attachments)
    if (is_in_place_revision(use.revision))
      contents[kRevisionsEntry].push_back({.path = use.name, .data = use.revision});
}

std::string revision_in(const AttachmentContents& contents, const Attach& use) {
  if (const auto noted = contents.find(kRevisionsEntry); noted != contents.end())
    for (const auto& entry : noted->second)
      if (entry.path == use.name) return entry.data;
  return base_revision(use.revision);
}

}  // namespace core::model
