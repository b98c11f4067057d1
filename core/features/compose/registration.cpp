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
    const auto origins = notes_of(job, kOriginNote), stored_env = notes_of(job, kStoredEnvNote);
    if (sender < highest) keep_unknown_meta(*stored, sender, job);
    copy_notes(*stored, job);
    // Unlike the other notes, this one alone makes a version: it guards the values against later commands.
    if (!stored_env.empty()) set_notes(job, kStoredEnvNote, stored_env);
    if (!stored->stop && model::same_spec(*stored, job)) return;
    note_level(job, highest);
    if (!origins.empty()) set_notes(job, kOriginNote, origins);
  }
  set_notes(job, kSharedRouteNote, routes_taken(stored.get(), job, view));
}

}  // namespace core::compose
