// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/places.h"

#include "core/base/text/plain_name.h"
#include "core/model/job/job.h"

namespace agent::client::csi {

std::string file_name(std::string_view id) {
  const bool hidden = id.starts_with('.');  // also "." and ".."
  return (hidden ? "~2e" : "") + core::plain_name(id.substr(hidden ? 1 : 0), "[].");
}

std::string Places::socket_directory(const core::model::Allocation& alloc, std::string_view task) const {
  constexpr std::size_t kShortId = 8;
  std::size_t number = 0;
  if (const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group))
    while (number < group->tasks.size() && group->tasks[number].name != task) ++number;
  return plugins() + "/" + alloc.id.text.substr(0, kShortId) + "-" + std::to_string(number);
}

std::string use_of(const core::model::CsiClaim& claim) {
  return (claim.write ? "rw-" : "ro-") + file_name(claim.mode.attachment_mode) + "-" +
         file_name(claim.mode.access_mode);
}

std::string staging_path(std::string_view ns, std::string_view volume, std::string_view use) {
  return "staging/" + file_name(ns) + "/" + file_name(volume) + "/" + std::string(use);
}

std::string target_path(std::string_view alloc, std::string_view volume, std::string_view use) {
  return "per-alloc/" + file_name(alloc) + "/" + file_name(volume) + "/" + std::string(use);
}

}  // namespace agent::client::csi
