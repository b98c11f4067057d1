// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/registration.h"

#include <algorithm>

#include "core/features/compose/decisions/shared_routes.h"
#include "core/features/compose/job/kept_meta.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/job_notes.h"

namespace core::compose {

void complete_project(model::Job& job, const model::StateView& view) {
  if (!is_compose_project(job)) return;
  const auto stored = view.job(model::key(job));
  if (stored && is_compose_project(*stored)) {
    const auto sender = noted_level(job), highest = std::max(sender, noted_level(*stored));
    const auto origins = notes_of(job, kOriginNote);
    if (sender < highest) keep_unknown_meta(*stored, sender, job);
    copy_notes(*stored, job);
    if (!stored->stop && model::same_spec(*stored, job)) return;
    note_level(job, highest);
    if (!origins.empty()) set_notes(job, kOriginNote, origins);
  }
  set_notes(job, kSharedRouteNote, routes_taken(stored.get(), job, view));
}

}  // namespace core::compose
