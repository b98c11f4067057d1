// SPDX-License-Identifier: MPL-2.0
// Garbage collection and the creation of the cluster. The proposer of a collection saw an older state, so
// objects that are in use again are not deleted.
#include "store/state/apply/apply.h"

namespace store::state {

using core::Errc;
using core::Error;

Status apply(model::Reaped event, Draft& draft, Applied&) {
  Collection removed;
  for (const auto& id : event.allocs) {
    const auto stored = draft.alloc(id);
    if (!stored || !stored->terminal()) continue;
    draft.remove(stored);
    ++removed.allocs;
  }
  for (const auto& id : event.evals) {
    const auto stored = draft.eval(id);
    if (!stored || (!stored->terminal() && !event.unfinished)) continue;
    if (!stored->terminal()) {  // the leader forgets what it planned with it
      auto ended = *stored;
      ended.status = model::EvalStatus::canceled;
      draft.put(std::move(ended));
    }
    draft.remove(draft.eval(id));
    ++removed.evals;
  }
  for (const auto& id : event.deployments)
    if (const auto stored = draft.deployment(id); stored && !stored->active()) draft.remove(stored);
  std::set<model::JobKey> purged;
  for (const auto& key : event.jobs) {
    const auto stored = draft.job(key);
    if (!stored || stored->status != model::JobStatus::dead) continue;
    draft.remove(stored);
    purged.insert(key);
    ++removed.jobs;
  }
  remove_volume_claims(purged, draft);
  draft.count_collection(event.collected_by, removed);
  return core::ok_status();
}

Status apply(model::ClusterCreated event, Draft& draft, Applied&) {
  if (!draft.books().position.cluster_id.empty())
    return Error{Errc::conflict, "the cluster was created before"};
  draft.set_cluster(std::move(event.cluster_id), std::move(event.region));
  if (event.scheduler) draft.put(model::to_record(*event.scheduler));
  if (event.level) draft.put(model::level_record(*event.level));
  return core::ok_status();
}

}  // namespace store::state
