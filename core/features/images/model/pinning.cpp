// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/model/pinning.h"

#include <algorithm>

#include "core/features/images/model/names.h"
#include "core/features/images/model/pushed_image.h"

namespace core::model {
namespace {

// Whether "web:${NOMAD_META_version}" names a repository that has pushed images.
bool has_pushed_repository(const std::string& image, const std::string& ns, const StateView& view) {
  const auto variable = image.find("${");
  const auto colon = variable == image.npos ? variable : image.rfind(':', variable);
  if (colon == image.npos) return false;
  const auto name = pushed_name(image.substr(0, colon));
  if (!name.ok()) return false;
  const auto prefix = image_tag_key(ns, name->substr(0, name->rfind(':') + 1)).name;
  bool found = false;
  view.each_record_in({.prefix = prefix}, [&](const RecordPtr&) { found = true; });
  return found;
}

// True if the task comes with the pin that is stored for it, as do the services that `compose up SERVICE`
// leaves alone.
bool has_stored_pin(const JobPtr& stored, const std::string& group, const Task& task) {
  const auto* before = stored && !task.pushed_image.empty() ? stored->group(group) : nullptr;
  return before != nullptr && std::ranges::any_of(before->tasks, [&](const Task& old) {
           return old.name == task.name && old.pushed_image == task.pushed_image &&
                  image_option(old) == image_option(task);
         });
}

}  // namespace

std::string pushed_digest_for(const std::string& image, const std::string& ns, const StateView& view) {
  if (const auto at = image.find('@'); at != image.npos) {
    auto digest = image.substr(at + 1);
    const auto stored = image_in(view.record(image_key({ns, digest})));
    return stored && stored->was_pushed() ? digest : "";
  }
  const auto name = pushed_name(image);
  const auto tag = name.ok() ? image_tag_in(view.record(image_tag_key(ns, *name))) : std::nullopt;
  return tag ? tag->digest : "";
}

std::vector<std::string> pin_images(Job& job, const StateView& view) {
  std::vector<std::string> warnings;
  const auto stored = view.job(key(job));
  bool searched = false;  // once for a job, since it goes through the records
  for (auto& group : job.groups)
    for (auto& task : group.tasks) {
      if (has_stored_pin(stored, group.name, task)) continue;
      const auto image = image_option(task);
      task.pushed_image = image.empty() ? "" : pushed_digest_for(image, job.ns, view);
      if (image.find("${") != image.npos && !std::exchange(searched, true) &&
          has_pushed_repository(image, job.ns, view))
        warnings.push_back("Task " + quoted(group.name + "." + task.name) +
                           " gets its image from a registry, " + "not from a push, because " + quoted(image) +
                           " has a variable of the node or task");
    }
  return warnings;
}

}  // namespace core::model
