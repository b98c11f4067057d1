// SPDX-License-Identifier: MPL-2.0
// What the feature `git` adds to the store.
#include "core/features/git/model/event.h"
#include "store/feature.h"
#include "store/state/apply/apply.h"

namespace store::state {

Status apply(model::GitSourceStored event, Draft& draft, Applied& applied) {
  TRY(apply(std::move(event.records), draft, applied));
  for (auto& login : event.logins) draft.put(login.variable, std::move(login.items), std::nullopt);
  return core::ok_status();
}

namespace {

constexpr ApplyRow kGitEvents[] = {apply_row<model::GitSourceStored>()};

}  // namespace

extern const Feature kGitFeature{.name = "git", .events = kGitEvents};

}  // namespace store::state
