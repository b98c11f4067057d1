// SPDX-License-Identifier: MPL-2.0
// How a feature that judges a new version holds back the deployment of one group. The feature must have the
// job evaluated when a hold ends.
#pragma once

#include <set>

#include "core/model/view.h"

namespace core::sched {

struct UpdateHold {
  bool undecided = false;  // the deployment does not succeed, and does not promote its canaries by itself
  bool replaces_none = false;
  bool keeps_one = false;          // the last of `serving` is not replaced
  std::set<AllocId> serving = {};  // outdated allocations that work; the others are replaced first
};

// The holds of all features, for a group of an active deployment or of one that is being planned.
UpdateHold update_hold(const model::StateView& view, const model::Job& job, const model::TaskGroup& group);
// Whether a hold of one of the deployment's groups is undecided.
bool is_undecided(const model::StateView& view, const model::Job& job, const model::Deployment& deployment);

}  // namespace core::sched
