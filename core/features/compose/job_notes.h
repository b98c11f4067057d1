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
// "yes" if the project was deployed with stored values (stored_env.h), "no" if it no longer is. A submitted
// job without this note keeps that of the registered one.
inline constexpr std::string_view kStoredEnvNote = "compose_stored_env";

std::vector<std::string> notes_of(const model::Job& job, std::string_view key);
void set_notes(model::Job& job, std::string_view key, const std::vector<std::string>& values);
// Replaces all notes of `to`, and leaves the rest of its `ui` block.
void copy_notes(const model::Job& from, model::Job& to);

// kLevel5 if the job has no such note.
FeatureLevel noted_level(const model::Job& job);
void note_level(model::Job& job, FeatureLevel level);
// Gives a command's next version the notes of the registered job, so that they are no change.
void carry_notes(const model::Job& registered, model::Job& next);

bool uses_stored_env(const model::Job& job);
// Call it after carry_notes(). A project that has never had stored values gets no note.
void note_stored_env(model::Job& job, bool used);

// A run of a followed repository begins the job's description with its abbreviated commit. Empty if the
// project was deployed by hand.
std::string deployed_commit(const model::Job& job);

}  // namespace core::compose
