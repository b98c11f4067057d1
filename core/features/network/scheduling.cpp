// SPDX-License-Identifier: MPL-2.0
// What the cluster network tells the scheduler.
#include <algorithm>

#include "core/features/network/model/member.h"
#include "core/sched/feature_table.h"

namespace core {
namespace {

bool is_ready_under_all_names(const model::Allocation& alloc) {
  const auto member = model::member_of(alloc);
  return member && !member->names.empty() && std::ranges::all_of(member->names, [](const auto& name) {
           return name.readiness == model::Readiness::ready;
         });
}

}  // namespace

extern const sched::FeatureTable kNetworkSched{.passes_checks = is_ready_under_all_names};

}  // namespace core
