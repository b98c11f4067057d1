// SPDX-License-Identifier: MPL-2.0
// What the feature `compose` adds to the store.
#include "store/feature.h"
#include "store/features/compose/apply.h"

namespace store::state {
namespace {

constexpr ApplyRow kComposeEvents[] = {apply_row<model::ProjectOperationBegun>(),
                                       apply_row<model::ProjectOperationAdvanced>()};

}  // namespace

extern const Feature kComposeFeature{
    .name = "compose", .events = kComposeEvents, .on_job_version = guard_migrations};

}  // namespace store::state
