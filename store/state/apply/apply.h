// SPDX-License-Identifier: MPL-2.0
// What each event does to the state, one file for each family of events. A function either refuses the event
// and changes nothing, or carries it out in full; the Status goes to the proposer. If the database cannot be
// read, the draft remembers the error and the whole batch fails.
#pragma once

#include <set>

#include "core/model/log/event.h"
#include "core/model/log/member_binding.h"
#include "store/state/apply/draft.h"
#include "store/state/state_machine.h"

namespace store::state {

using core::Status;

// job.cpp
Status apply(model::JobRegistered&& event, Draft& draft, Applied& applied);
Status apply(model::JobDeregistered event, Draft& draft, Applied& applied);
// Adds an event to the history of the group.
void note_scaling(const model::JobKey& job, model::GroupScaling scaling, Draft& draft);
// children.cpp
Status apply(model::PeriodicLaunched event, Draft& draft, Applied& applied);
Status apply(model::JobDispatched event, Draft& draft, Applied& applied);
// Call after Draft::end_entry(). Dispatches the followers of the children that the entry has completed; as a
// part of that entry, it happens once whichever server leads.
void continue_chains(Draft& draft);
Status apply(model::JobStabilitySet event, Draft& draft, Applied& applied);
Status apply(model::JobVersionTagged event, Draft& draft, Applied& applied);
Status apply(model::JobScalingNoted event, Draft& draft, Applied& applied);
// node.cpp
Status apply(model::NodeRegistered event, Draft& draft, Applied& applied);
Status apply(model::NodeStatusChanged event, Draft& draft, Applied& applied);
Status apply(model::NodeDrainChanged event, Draft& draft, Applied& applied);
Status apply(model::NodeEligibilityChanged event, Draft& draft, Applied& applied);
Status apply(model::NodesDeregistered event, Draft& draft, Applied& applied);
Status apply(const model::DuplicateRefused& event, Draft& draft, Applied& applied);
// removal.cpp
Status apply(model::RemovalStarted event, Draft& draft, Applied& applied);
Status apply(model::RemovalAdvanced event, Draft& draft, Applied& applied);
// eval.cpp
Status apply(model::EvalsUpdated event, Draft& draft, Applied& applied);
// Sets the index of the job version that the evaluations are about.
void stamp(std::vector<model::Evaluation>& evals, core::Index job_modify_index);
// Stores evaluations that came as part of another event.
void put_evals(std::vector<model::Evaluation> evals, Draft& draft, Applied& applied);
// plan.cpp
Status apply(model::PlansApplied event, Draft& draft, Applied& applied);
// alloc.cpp
Status apply(model::AllocsUpdatedByClient event, Draft& draft, Applied& applied);
Status apply(model::AllocTransitionsSet event, Draft& draft, Applied& applied);
// Returns false if none of the allocations exists.
bool set_transitions(const std::map<core::AllocId, model::DesiredTransition>& allocs, Draft& draft);
// deployment.cpp
Status apply(model::DeploymentStatusSet event, Draft& draft, Applied& applied);
Status apply(model::DeploymentPromoted event, Draft& draft, Applied& applied);
Status apply(model::AllocHealthSet event, Draft& draft, Applied& applied);
// service.cpp
Status apply(model::ServicesChanged event, Draft& draft, Applied& applied);
// record.cpp
Status apply(model::RecordsChanged event, Draft& draft, Applied& applied);
// Creates the namespace or node pool if it does not exist: the event was proposed against an older state, in
// which it may not have been deleted yet.
void ensure_namespace(const std::string& name, Draft& draft);
void ensure_pool(const std::string& name, Draft& draft);
// members.cpp
Status apply(const model::TicketIssued& event, Draft& draft, Applied& applied);
Status apply(const model::TicketRevoked& event, Draft& draft, Applied& applied);
Status apply(const model::MemberAdmitted& event, Draft& draft, Applied& applied);
Status apply(const model::MemberRenewed& event, Draft& draft, Applied& applied);
Status apply(const model::MemberRevoked& event, Draft& draft, Applied& applied);
// member_binding.cpp
Status apply(const model::MemberBound& event, Draft& draft, Applied& applied);
model::MemberState member_state_of(const Draft& draft);
Status bind_member(const model::CertifiedMember& member, const model::Node& node, Draft& draft,
                   Applied& applied);
// variable.cpp
Status apply(model::VariableSet event, Draft& draft, Applied& applied);
Status apply(model::VariableDeleted event, Draft& draft, Applied& applied);
Status apply(model::VariableLocked event, Draft& draft, Applied& applied);
Status apply(model::VariableUnlocked event, Draft& draft, Applied& applied);
Status apply(model::RootKeyAdded event, Draft& draft, Applied& applied);
Status apply(model::RootKeyRemoved event, Draft& draft, Applied& applied);
// ingress.cpp
Status apply(model::IngressChanged event, Draft& draft, Applied& applied);
// csi.cpp
Status apply(model::CsiVolumesChanged event, Draft& draft, Applied& applied);
// host_volumes.cpp
Status apply(const model::CaRotationChanged& event, Draft& draft, Applied& applied);
Status apply(const model::CaStepCompleted& event, Draft& draft, Applied& applied);
Status apply(model::HostVolumesChanged event, Draft& draft, Applied& applied);
// Remembers which volumes the new allocation got with sticky requests.
void claim_sticky_volumes(const model::Allocation& alloc, Draft& draft);
// The jobs were purged: their next allocations may have any volumes. Goes through all claims.
void remove_volume_claims(const std::set<model::JobKey>& jobs, Draft& draft);
// images.cpp
Status apply(model::ImagePushed event, Draft& draft, Applied& applied);
Status apply(const model::ImageNameDeleted& event, Draft& draft, Applied& applied);
Status apply(const model::ImageCopiesChanged& event, Draft& draft, Applied& applied);
Status apply(const model::ImagesSwept& event, Draft& draft, Applied& applied);
// Adds the job to the records of the pushed images that it uses.
void note_image_user(const model::Job& job, Draft& draft);
// Stores the volume, and has its node offer it if it is ready.
void put_host_volume(model::MadeVolume volume, Draft& draft);
void withdraw_host_volume(const model::MadeVolume& volume, Draft& draft);
Status check_volume_name_is_free(const model::MadeVolume& volume, const Draft& draft);
// used_volumes.cpp
void use_host_volumes(const model::Allocation& alloc, Draft& draft);
// The operator has deleted the claim: the job may start on any volume of that name.
void clear_volume_history(const model::VolumeClaim& claim, Draft& draft);
// Removes histories of purged jobs that are no longer needed. Goes through all of them.
void prune_volume_histories(Draft& draft);
// volume_moves.cpp
Status apply(model::VolumeMoveStarted event, Draft& draft, Applied& applied);
Status apply(model::VolumeMoveAdvanced event, Draft& draft, Applied& applied);
Status check_volume_moves(const std::vector<model::VolumeMove>& moves, const Draft& draft);
// REQUIRES: check_volume_moves() has passed.
void start_volume_moves(std::vector<model::VolumeMove> moves, Draft& draft);
// volume_backups.cpp
Status apply(model::VolumeBackupsChanged event, Draft& draft, Applied& applied);
// gc.cpp
Status apply(model::Reaped event, Draft& draft, Applied& applied);
Status apply(model::ClusterCreated event, Draft& draft, Applied& applied);
// backups.cpp
Status apply(model::RestoreRollCalled event, Draft& draft, Applied& applied);
Status apply(model::BackupNoted event, Draft& draft, Applied& applied);
Status apply(model::RecoveryKitSealed event, Draft& draft, Applied& applied);
// Both do nothing unless the roll call after a restore is open.
void add_to_roll(const model::Node& node, Draft& draft);
void remove_from_roll(const std::vector<core::NodeId>& nodes, Draft& draft);
// restore.cpp
Status apply(model::SnapshotPieceSent event, Draft& draft, Applied& applied);
// Only checks that the pieces match the event. The state machine restores the state.
Status apply(model::SnapshotRestored event, Draft& draft, Applied& applied);

}  // namespace store::state
