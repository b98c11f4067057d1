// SPDX-License-Identifier: MPL-2.0
#include "core/features/images/model/kept_image.h"

#include <algorithm>

#include "core/base/limits/images.h"
#include "core/features/images/model/names.h"
#include "core/model/job/containers.h"
#include "core/model/view.h"

namespace core::model {

std::string KeptImage::id() const { return ns + "/" + hex(sha256(architecture + " " + name)); }

// A task with force_pull wants the registry's answer, and a variable may differ from task to task.
std::string image_to_keep(const Task& task) {
  if (!is_container_driver(task.driver) || !task.pushed_image.empty()) return "";
  const auto forced = task.config.find("force_pull");
  if (forced != task.config.end() && forced->second.text.find("true") != std::string::npos) return "";
  auto name = image_option(task);
  return name.size() <= limits::kKeptNameBytesMax && name.find("${") == name.npos ? name : "";
}

bool needs_image(const Job& job, const std::string& name) {
  return std::ranges::any_of(job.groups, [&](const TaskGroup& group) {
    return std::ranges::any_of(group.tasks, [&](const Task& task) { return image_to_keep(task) == name; });
  });
}

KeptImage kept_image_for(std::string ns, std::string name, const Node& node) {
  return {std::move(ns), std::move(name), std::string(node.attributes.find("cpu.arch").value_or(""))};
}

std::uint64_t image_budget(const StateView& view) {
  const auto* stored = view.get<ImageBudget>("");
  return stored != nullptr ? stored->bytes : limits::kKeptImageBudgetBytes;
}

}  // namespace core::model
