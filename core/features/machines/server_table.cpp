// SPDX-License-Identifier: MPL-2.0
// What the feature `machines` adds to a server.
#include "core/features/machines/backup/backup_duty.h"
#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/machines/membership/member_commands.h"
#include "core/features/machines/membership/removal_command.h"
#include "core/features/machines/removal/removals.h"
#include "core/features/machines/removal/stranded.h"
#include "core/server/feature_rows.h"
#include "core/server/state.h"

namespace core::server {
namespace {

constexpr CommandRow kMachinesCommands[] = {
    command_row<RemoveMachine>(),  command_row<RotateCa>(),    command_row<CancelCaRotation>(),
    command_row<CompleteCaStep>(), command_row<IssueTicket>(), command_row<RevokeTicket>(),
    command_row<AdmitMember>(),    command_row<RenewMember>(), command_row<RevokeMember>()};

constexpr ProcedureSteps kMachineProcedures[] = {
    {procedures::Kind::removal, next_in_removal,
     [](const procedures::Procedure& removal) -> Command {
       return DrainNode{NodeId{removal.subject_id}, std::nullopt, true};
     }},
    {procedures::Kind::ca_rotation,
     [](Turn& turn) -> NextStep {
       return {next_in_rotation(turn.s.view, turn.in_stage), 250ms};
     },
     [](const procedures::Procedure&) -> Command { return CancelCaRotation{}; }}};

// ---- removals ----

void warn_of_stranded(const NodeId& node, const model::StateView& view, Answer& answer) {
  for (auto& stranded : stranded_by(view, node, {}, true))
    answer.warnings.push_back(std::move(stranded.text));
}

void suspect_removed(const model::StateView& view, Suspects& out) {
  for (const auto& removal : model::removals_of(view))
    if (const auto& node = removal.machine.node;
        removal.active() && !node.empty() && out.nodes.insert(node).second)
      out.unhurried.insert(node);
}

bool is_removal_record(const model::Record& record) {
  return record.kind == model::RecordKind::cluster && record.name.starts_with(model::kRemovalRecords);
}

void add_machine_facts(State& s, ServerFacts& facts) {
  facts.backup = s.features.get<ServerBackups>().duty.status(*s.view);
  for (const auto& removal : model::removals_of(*s.view))
    if (removal.stage == model::RemovalStage::done)
      facts.removed.push_back({removal.machine.server, removal.machine.name, removal.changed.at});
}

// ---- restores ----

bool is_ticket_record(const model::Record& record) { return record.name.starts_with(model::kTicketRecords); }
bool is_ca_record(const model::Record& record) {
  return key(record) == model::kCaRotationRecord || record.name.starts_with(model::kCaProgressRecords);
}

// A restore must not undo the use of a ticket, a change of the CA, or a removal.
void keep_membership(const model::StateView& replaced, const model::StateView& restored, RecordChanges& out) {
  restored.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    if (is_ticket_record(*record)) out[key(*record)] = nullptr;
  });
  replaced.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    const auto* removal = model::contents_of<model::Removal>(*record);
    if (is_ca_record(*record) || is_ticket_record(*record) ||
        (removal != nullptr && removal->stage == model::RemovalStage::done))
      out[key(*record)] = record;
  });
}

void forget_ca_rotation(const model::StateView& restored, Takeover& trial) {
  restored.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) {
    if (is_ca_record(*record)) trial.records[key(*record)] = nullptr;
  });
}

// ---- backups of the state ----

BackupDuty::Moment backup_moment(const State& s) {
  return {*s.view, s.duties && !s.restoring, s.now, s.wall};
}

void start_backups(State& s) { s.features.get<ServerBackups>().duty = BackupDuty(s.config.backups); }

void on_backup_input(State& s, const std::any& input) {
  auto& backups = s.features.get<ServerBackups>();
  if (const auto* own = std::any_cast<backup::Input>(&input))
    backups.duty.step(*own, backup_moment(s), backups.requests);
}

void advance_backups(State& s, Output& out) {
  auto& [duty, requests] = s.features.get<ServerBackups>();
  duty.advance(backup_moment(s), requests);
  if (!requests.work.empty() || !requests.ended.empty())
    out.features.emplace_back(std::exchange(requests, {}));
}

std::optional<Instant> next_backup(const State& s) {
  return s.features.get<ServerBackups>().duty.next_deadline();
}

}  // namespace

extern const FeatureTable kMachinesTable{.commands = kMachinesCommands,
                                         .procedures = kMachineProcedures,
                                         .warn_of_purge = warn_of_stranded,
                                         .outlast_restore = keep_membership,
                                         .isolate_trial = forget_ca_rotation,
                                         .check_new_server = check_not_removed,
                                         .add_suspects = suspect_removed,
                                         .changes_suspects = is_removal_record,
                                         .add_server_facts = add_machine_facts,
                                         .start = start_backups,
                                         .on_input = on_backup_input,
                                         .end_step = advance_backups,
                                         .next_deadline = next_backup};

}  // namespace core::server
