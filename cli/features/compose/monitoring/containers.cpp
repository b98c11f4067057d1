// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/monitoring/containers.h"

#include <algorithm>

#include "core/features/compose/job/schedule.h"

namespace cli::compose {
namespace {

struct SideJob {
  std::string id, parent;
  core::model::JobStatus status{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &SideJob::id);
    visit("ParentID", &SideJob::parent);
    visit("Status", &SideJob::status);
  }
};

}  // namespace

core::Result<std::vector<Container>> watched_containers(const Call& call, const Stack& stack, bool all) {
  TRY(auto out, containers_of(call, stack.name, stack.job ? &*stack.job : nullptr));
  TRY(const auto jobs,
      call.read<std::vector<SideJob>>("Error querying jobs", "/v1/jobs", {{"prefix", stack.name + "."}}));
  for (const auto& job : jobs) {
    const bool is_run = job.id.starts_with(one_off_prefix(stack.name)) ||
                        job.parent.starts_with(core::compose::schedule_job_id(stack.name));
    if (!is_run || job.status == core::model::JobStatus::dead) continue;
    TRY(const auto more, containers_of(call, job.id));
    out.insert(out.end(), more.begin(), more.end());
  }
  std::erase_if(out, [&](const Container& one) {
    return (!all && one.state() != Container::State::running) ||
           (!call.words.empty() && std::ranges::count(call.words, one.service) == 0);
  });
  return out;
}

}  // namespace cli::compose
