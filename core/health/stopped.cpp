// SPDX-License-Identifier: MPL-2.0
#include "core/health/stopped.h"

#include "core/model/alloc/kept_container.h"
#include "core/model/job/depends_on.h"

namespace core::health {
namespace {

bool is_awaited_running(const model::Job& job, const std::string& name) {
  for (const auto& group : job.groups)
    for (const auto& text : group.depends_on)
      if (const auto on = model::read_dependency(text);
          on && on->group == name && on->state != model::GroupState::complete)
        return true;
  return false;
}

}  // namespace

std::vector<std::string> stopped_groups(const model::Job& job) {
  std::vector<std::string> out;
  for (const auto& group : job.groups)
    if (model::stopped_count(group) > 0 &&
        (!model::may_complete(group) || is_awaited_running(job, group.name)))
      out.push_back(group.name);
  return out;
}

}  // namespace core::health
