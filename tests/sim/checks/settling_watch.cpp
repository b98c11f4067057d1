// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/settling_watch.h"

#include <algorithm>
#include <format>

#include "core/model/settings/epochs.h"
#include "core/server/queries/open_work.h"

namespace sim {
namespace {

// Changes with each restore, and when a node comes, goes or is drained.
std::string causes_in_cluster(const core::model::StateView& state) {
  auto out = to_string(core::model::Epochs::of(state).current());
  state.each_node([&](const auto& node) { out += " " + to_string(node->modify_index); });
  return out;
}

// Changes with each registration or stop, each task that fails, and each preemption.
std::string causes_in_job(const core::model::StateView& state, const core::model::Job& job) {
  auto out = to_string(job.job_modify_index);
  state.each_brief_of(core::model::key(job), [&](const core::model::AllocBrief& alloc) {
    if (alloc.client_status == core::model::ClientStatus::failed ||
        alloc.desired_status == core::model::DesiredStatus::evict)
      out += " " + alloc.read().id.text;
  });
  return out;
}

}  // namespace

// What has ended may be collected as garbage, so it is left out.
std::string moving_parts(const core::model::StateView& state, const core::model::JobKey& job) {
  std::string out;
  for (const auto& alloc : state.pick_of(job, core::model::holds_room))
    out += std::format("{} ({:.8}) is {} and to {}; ", alloc->name, alloc->id.text,
                       core::to_word(alloc->client_status), core::to_word(alloc->desired_status));
  core::Index deployed;
  for (const auto& one : state.deployments_of(job)) deployed = std::max(deployed, one->modify_index);
  return out + "deployed at " + to_string(deployed);
}

std::string SettlingWatch::see(const core::model::StateView& state) {
  if (state.index() <= seen_) return "";
  seen_ = state.index();
  const auto in_cluster = causes_in_cluster(state);
  std::string breach;
  state.each_job([&](const core::model::JobPtr& job) {
    if (job->starts_others() || job->status == core::model::JobStatus::dead) return;
    const auto key = core::model::key(*job);
    Settled now{in_cluster + "; " + causes_in_job(state, *job), moving_parts(state, key)};
    if (const auto before = settled_.find(key); before != settled_.end()) {
      if (before->second.causes != now.causes)
        settled_.erase(before);
      else if (before->second.parts == now.parts)
        return;
      else
        breach = std::format("{} had settled with \"{}\", and then came to \"{}\"", job->id.text,
                             before->second.parts, now.parts);
    }
    if (core::server::settlement(state, key, {}).settled) settled_.emplace(key, std::move(now));
  });
  return breach;
}

}  // namespace sim
