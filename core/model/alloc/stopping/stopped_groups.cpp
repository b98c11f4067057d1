// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/stopping/stopped_groups.h"

#include "core/model/alloc/kept_container.h"
#include "core/model/job/depends_on.h"

namespace core::model {
namespace {

bool is_awaited_running(const Job& job, const std::string& name) {
  for (const auto& group : job.groups)
    for (const auto& text : group.depends_on)
      if (const auto on = read_dependency(text); on && on->group == name && on->state != GroupState::complete)
        return true;
  return false;
}

}  // namespace

std::vector<std::string> stopped_groups(const Job& job) {
  std::vector<std::string> out;
  for (const auto& group : job.groups)
    if (stopped_count(group) > 0 && (!may_complete(group) || is_awaited_running(job, group.name)))
      out.push_back(group.name);
  return out;
}

}  // namespace core::model
