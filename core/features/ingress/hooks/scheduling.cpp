// SPDX-License-Identifier: MPL-2.0
// How the scheduler treats the jobs of the ingress (jobs.h).
#include "core/features/ingress/jobs.h"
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

}  // namespace

extern const sched::FeatureTable kIngressSched{.privileged_jobs = kIngressJobs};

}  // namespace core
