// SPDX-License-Identifier: MPL-2.0
// The proxies keep running on a drained node, because DNS still points at it.
#include "core/features/ingress/jobs.h"
#include "core/leader/feature_table.h"

namespace core {
namespace {

bool proxy_outlasts_drain(const model::StateView& view, const model::Allocation& alloc) {
  const auto job = alloc.ns == model::kIngressNamespace ? view.job(alloc.job_key()) : nullptr;
  return job && job->meta.contains(ingress::kOutlastsDrainMeta);
}

}  // namespace

extern const leader::FeatureTable kIngressLeader{.outlasts_drain = proxy_outlasts_drain};

}  // namespace core
