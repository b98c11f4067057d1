// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/places.h"

#include "core/model/job/job.h"

namespace agent::client::csi {

std::string Places::socket_directory(const core::model::Allocation& alloc, std::string_view task) const {
  constexpr std::size_t kShortId = 8;
  std::size_t number = 0;
  if (const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group))
    while (number < group->tasks.size() && group->tasks[number].name != task) ++number;
  return plugins() + "/" + alloc.id.text.substr(0, kShortId) + "-" + std::to_string(number);
}

}  // namespace agent::client::csi
