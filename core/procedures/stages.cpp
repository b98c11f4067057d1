// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

namespace {

constexpr bool kCancelable = true;
constexpr Stage kDone{"done", "Done"}, kFailed{"failed", "Failed"};
// A stage, and a kind of procedure, of a later release.
constexpr Stage kUnknownStage{"", "Working", "done", 24h};
constexpr Stage kUnknownKindStages[] = {kDone, kFailed, {"cancelled", "Cancelled"}};

constexpr Stage kMoveStages[] = {
    {"copying", "Copying while the jobs run", "stopping undoing", 24h, kCancelable},
    {"stopping", "Stopping the allocations that use the volume", "finishing undoing", 10min, kCancelable},
    {"finishing", "Copying the rest, and verifying the copy", "starting undoing", 1h, kCancelable},
    {"starting", "Starting the jobs on the target", "cleaning done", 5min},
    {"cleaning", "Removing the source", "done", 15min},
    {"undoing", "Removing the copy from the target", "undone", 15min},
    {"undone", "Undone"},
    kDone};
constexpr Stage kBackupStages[] = {
    {"listing", "Reading the repository", "done failed", 30min, kCancelable},
    {"saving", "Saving", "keeping failed", 24h, kCancelable},
    {"keeping", "Marking the backup as complete", "tidying done failed", 30min, kCancelable},
    {"tidying", "Removing old backups", "done", 6h, kCancelable},
    kDone,
    kFailed};
constexpr Stage kRestoreStages[] = {
    {"listing", "Reading the repository", "fetching failed", 30min, kCancelable},
    {"fetching", "Fetching the backup", "stopping feeding failed", 24h, kCancelable},
    {"stopping", "Stopping the allocations that use the volume", "switching failed", 10min, kCancelable},
    {"switching", "Switching to the restored data", "placing done failed", 1h},
    {"placing", "Offering the volume on its new node", "feeding done failed", 5min},
    {"feeding", "Running restore_command", "done failed", 24h, kCancelable},
    kDone,
    kFailed};
constexpr Stage kRemovalStages[] = {
    {"draining", "Moving the work and the volumes off the machine", "detaching stopped", 24h, kCancelable},
    {"detaching", "Taking its vote and its certificate", "done stopped", 5min},
    {"stopped", "Stopped"},
    kDone};
constexpr Stage kRotationStages[] = {
    {"trust", "Waiting for all machines to trust the new CA", "issue cancelled", 30min, kCancelable},
    {"issue", "Issuing new certificates", "retire", 30min},
    {"retire", "Waiting for all machines to drop the old CA", "seal", 30min},
    {"seal", "Sealing the recovery kit", "done", 30min},
    {"cancelled", "Cancelled"},
    kDone};
constexpr Stage kOrderStages[] = {{"placing", "Placing the job of lego", "ordering failed", 1h, kCancelable},
                                  {"ordering", "Asking the CA", "done failed", 1h, kCancelable},
                                  kDone,
                                  kFailed};

constexpr Stage kFailoverStages[] = {
    {"fencing", "Waiting until the old tasks have lost the servers' lease", "promoting failed", 5min,
     kCancelable},
    {"promoting", "Waiting until they have lost the standby's lease", "switching failed", 5min, kCancelable},
    {"switching", "Switching to the standby's copy", "done failed", 5min},
    kDone,
    kFailed};

const Stage& row_of(Kind kind, std::string_view name) {
  const auto stages = stages_of(kind);
  const auto found = std::ranges::find(stages, name, &Stage::name);
  return found == stages.end() ? kUnknownStage : *found;
}

}  // namespace

std::span<const Stage> stages_of(Kind kind) {
  switch (kind) {
    case Kind::move:
      return kMoveStages;
    case Kind::backup:
      return kBackupStages;
    case Kind::restore:
      return kRestoreStages;
    case Kind::removal:
      return kRemovalStages;
    case Kind::ca_rotation:
      return kRotationStages;
    case Kind::certificate:
      return kOrderStages;
    case Kind::failover:
      return kFailoverStages;
  }
  return kUnknownKindStages;
}

const Stage& Procedure::row() const { return row_of(kind, stage); }

bool may_follow(Kind kind, std::string_view from, std::string_view to) {
  return from == to || std::ranges::count(ascii::fields(row_of(kind, from).next, " "), to) > 0;
}

std::string command_for(std::string_view verb, const Procedure& procedure) {
  const bool usual = procedure.ns.empty() || procedure.ns == "default";
  return "nomad procedure " + std::string(verb) + (usual ? " " : " -namespace " + procedure.ns + " ") +
         (is_uuid(procedure.id) ? procedure.id.substr(0, 8) : procedure.id);
}

}  // namespace core::procedures
