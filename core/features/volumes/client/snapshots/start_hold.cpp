// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/snapshots/start_hold.h"

#include <algorithm>

#include "core/base/limits/snapshots.h"

namespace core::client::snapshots {
namespace {

constexpr Duration kStartHoldPollInterval = 100ms;

}  // namespace

StartHold::Output StartHold::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  return {outbox_.take()};
}

// The block of a volume file is not in the job, so only the volume's own node knows of it.
bool StartHold::has_snapshots(const model::Job& job) const {
  for (const auto& group : job.groups) {
    for (const auto& [label, request] : group.volumes)
      if (request.create && request.create->snapshots) return true;
    if (orders_ && std::ranges::any_of(orders_->volumes, [&](const model::NodeVolume& one) {
          return one.volume.snapshots && one.volume.ns == job.ns &&
                 model::asks_for_volume(group, one.volume.name);
        }))
      return true;
  }
  return false;
}

// An answer that is under way may be older than the allocation's version, so the question is asked anew.
void StartHold::on(const Starting& in) {
  const auto& job = in.alloc->job;
  if (!job || job->version == 0 || job->ends() || !has_snapshots(*job)) return;
  held_[in.alloc->job_key()] = now_ + limits::kDeploymentSnapshotWait;
  waits_.call(in.alloc->job_key(), AskServers{});
}

void StartHold::on(const Replied& in) {
  const auto job = waits_.take_caller(in.call);
  if (!job) return;
  const auto orders = in.as<model::NodeOrders>();
  if (now_ >= held_.at(*job) || (orders.ok() && std::ranges::count(orders->awaiting, *job) == 0))
    held_.erase(*job);
  else
    waits_.until(*job, now_ + kStartHoldPollInterval);
}

void StartHold::on(const Woke&) {
  for (const auto& job : waits_.take_due(now_)) waits_.call(job, AskServers{});
}

}  // namespace core::client::snapshots
