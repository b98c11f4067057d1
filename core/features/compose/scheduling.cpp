// SPDX-License-Identifier: MPL-2.0
// What a project tells the scheduler.
#include "core/features/compose/siblings.h"
#include "core/sched/feature_table.h"

namespace core {
namespace {

void add_sibling_services(const model::Job& job, sched::Siblings& all) {
  for (auto& [group, siblings] : compose::siblings_of(job)) all[group].merge(siblings);
}

}  // namespace

extern const sched::FeatureTable kComposeSched{.add_siblings = add_sibling_services};

}  // namespace core
