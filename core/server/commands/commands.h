// SPDX-License-Identifier: MPL-2.0
// Turns a command into the event that carries it out. The command is checked here, ids are drawn and times
// set, so that every server gets the same result when it applies the event. What depends on the order of the
// log (does the job still exist?) is checked again by the state machine.
#pragma once

#include <variant>

#include "core/base/limits.h"
#include "core/base/rng.h"
#include "core/base/uuid_order.h"
#include "core/model/access/acl.h"
#include "core/model/job/job_records.h"
#include "core/raft/types.h"
#include "core/server/commands/command.h"

namespace core::server {

class Proposals;

struct Setting {
  const model::StateView& view;
  Rng& rng;
  UuidSeries& eval_ids;
  WallTime now;
  std::string_view region;
  bool rejects_jobs = false;      // SchedulerConfig::reject_job_registration
  bool memory_max = true;         // SchedulerConfig::memory_oversubscription
  std::size_t versions_kept = 0;  // Config::versions_kept
  std::size_t submission_bytes_max = limits::kSubmissionBytesMax;
  model::TokenLifetimes token_lifetimes = {};
  const Proposals* proposals = nullptr;          // what `view` does not have yet
  const raft::Configuration* servers = nullptr;  // null in a dry run
};

struct Write {
  model::Event event;
  Answer answer;  // what is known before the event is applied
};
// Either something to write, or an answer that needs no write.
using Prepared = std::variant<Write, Answer>;

// Errors are mistakes of the caller, with Nomad's texts. CollectGarbage, RenewLock and TakeTurn
// have no function here, since they write nothing themselves.
Result<Prepared> prepare(FeatureCommand&& command, Setting& s);
Result<Prepared> prepare(RegisterJob&& command, Setting& s);
Result<Prepared> prepare(const DeregisterJob& command, Setting& s);
Result<Prepared> prepare(const EvaluateJob& command, Setting& s);
Result<Prepared> prepare(DeleteEvals&& command, Setting& s);
Result<Prepared> prepare(const ForcePeriodic& command, Setting& s);
Result<Prepared> prepare(DispatchJob&& command, Setting& s);
Result<Prepared> prepare(const SetJobStability& command, Setting& s);
Result<Prepared> prepare(const TagJobVersion& command, Setting& s);
Result<Prepared> prepare(NoteScaling&& command, Setting& s);
Result<Prepared> prepare(RegisterNode&& command, Setting& s);
Result<Prepared> prepare(const UpdateNodeStatus& command, Setting& s);
Result<Prepared> prepare(const DrainNode& command, Setting& s);
Result<Prepared> prepare(const SetEligibility& command, Setting& s);
Result<Prepared> prepare(const EvaluateNode& command, Setting& s);
Result<Prepared> prepare(const PurgeNode& command, Setting& s);
Result<Prepared> prepare(UpdateAllocs&& command, Setting& s);
Result<Prepared> prepare(const StopAlloc& command, Setting& s);
Result<Prepared> prepare(const MoveAllocs& command, Setting& s);
Result<Prepared> prepare(const SendSnapshotPiece& command, Setting& s);
Result<Prepared> prepare(const RestoreSnapshot& command, Setting& s);
Result<Prepared> prepare(NoteBackup&& command, Setting& s);
Result<Prepared> prepare(SealRecoveryKit&& command, Setting& s);
Result<Prepared> prepare(const ChangeDeployment& command, Setting& s);
Result<Prepared> prepare(SetAllocHealth&& command, Setting& s);
Result<Prepared> prepare(const UpdateServices& command, Setting& s);
Result<Prepared> prepare(const DeleteService& command, Setting& s);
Result<Prepared> prepare(ChangeRecords&& command, Setting& s);
Result<Prepared> prepare(const ReportDuplicate& command, Setting& s);
Result<Prepared> prepare(SetVariable&& command, Setting& s);
Result<Prepared> prepare(const DeleteVariable& command, Setting& s);
Result<Prepared> prepare(const ReleaseLock& command, Setting& s);
Result<Prepared> prepare(AddRootKey&& command, Setting& s);
Result<Prepared> prepare(const RemoveRootKey& command, Setting& s);
Result<Prepared> prepare(ChangeCsiVolume&& command, Setting& s);
Result<Prepared> prepare(const ClaimCsiVolume& command, Setting& s);
Result<Prepared> prepare(const UnpublishCsiVolume& command, Setting& s);
Result<Prepared> prepare(ReportCsiWork&& command, Setting& s);

// Whether the variable is locked under this id. Errc::not_found, conflict.
Status check_holder(const model::StateView& view, const model::VariableKey& variable,
                    const std::string& lock_id);
// The node, if `secret` is the one that it registered with.
Result<model::NodePtr> authenticated(const NodeId& id, const std::string& secret, const Setting& s);

// Errc::denied while the cluster accepts no jobs, except with a management token.
Status registration_allowed(bool by_management, const Setting& s);
// A pending evaluation of the job, with a new id.
model::Evaluation make_eval(const model::Job& job, std::string_view triggered_by, Setting& s);
// A child of the periodic job, and the evaluation that places it.
model::PeriodicLaunched make_launch(const model::Job& parent, WallTime launch, bool forced, Setting& s);
// One evaluation for each job with live allocations on the node, to be made when the node changes.
std::vector<model::Evaluation> make_node_evals(const NodeId& node, Index node_modify_index,
                                               std::string_view triggered_by, Setting& s);
// The same, plus one for each system or sysbatch job that may run there: the node begins to accept work.
std::vector<model::Evaluation> make_arrival_evals(const model::Node& node, Index node_modify_index,
                                                  Setting& s);

}  // namespace core::server
