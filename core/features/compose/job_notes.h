// SPDX-License-Identifier: MPL-2.0
// Facts about a project that are stored in its job, but concern no task. So everybody who may deploy the
// project can read and write them, atomically with the job.
//
// They are links of the job's `ui` block, with the key as the label. A change of the job's meta would replace
// every task, and an earlier release would drop a new field. The web pages show no such link.
#pragma once

#include "core/base/feature_level.h"
#include "core/model/job/job.h"

namespace core::compose {

// Each is a Checkout as JSON, the newest first.
inline constexpr std::string_view kOriginNote = "compose_origin";
// Each is a route that another project had first. Only the leader writes them (decisions/shared_routes.h).
inline constexpr std::string_view kSharedRouteNote = "compose_shared_route";
// In a submitted job: the command's feature level. In a stored one: the highest that has deployed it.
inline constexpr std::string_view kLevelNote = "compose_level";

std::vector<std::string> notes_of(const model::Job& job, std::string_view key);
void set_notes(model::Job& job, std::string_view key, const std::vector<std::string>& values);
// Replaces all notes of `to`, and leaves the rest of its `ui` block.
void copy_notes(const model::Job& from, model::Job& to);

// kLevel5 if the job has no such note.
FeatureLevel noted_level(const model::Job& job);
void note_level(model::Job& job, FeatureLevel level);
// Gives a command's next version the notes of the registered job, so that they are no change.
void carry_notes(const model::Job& registered, model::Job& next);

}  // namespace core::compose
