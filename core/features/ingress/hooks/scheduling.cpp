// SPDX-License-Identifier: MPL-2.0
// How the scheduler treats the jobs of the ingress (jobs.h), and the updates of routed groups.
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/release/effects.h"
#include "core/model/job/ingress.h"
#include "core/sched/feature_table.h"

namespace core {
namespace {

constexpr sched::PrivilegedJobs kIngressJobs[] = {
    // The proxies. DNS points at their nodes, so an outdated proxy is better than none.
    {.ns = model::kIngressNamespace,
     .type = model::JobType::system,
     .privileges = {.never_preempted = true,
                    .owns_static_ports = true,
                    .oversubscribes_memory = true,
                    .keeps_outdated = true}},
    // A certificate order is a short job, and must not wait for free resources.
    {.ns = model::kIngressNamespace,
     .type = model::JobType::batch,
     .id_prefix = ingress::kOrderJobs,
     .privileges = {.never_preempted = true,
                    .reserves_nothing = true,
                    .oversubscribes_memory = true,
                    .keeps_outdated = true}},
    {.ns = model::kIngressNamespace, .privileges = {.oversubscribes_memory = true, .keeps_outdated = true}},
};

sched::UpdateHold hold_for_release(const model::StateView& view, const model::Job& job,
                                   const model::TaskGroup& group) {
  if (!model::asks_for_ingress(group)) return {};
  return ingress::hold_of(ingress::ReleaseGroup(view, job, group));
}

}  // namespace

extern const sched::FeatureTable kIngressSched{.privileged_jobs = kIngressJobs,
                                               .hold_update = hold_for_release};

}  // namespace core
