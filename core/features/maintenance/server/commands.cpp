// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/commands.h"

#include "core/base/limits/maintenance.h"
#include "core/features/maintenance/server/plan.h"
#include "core/model/settings/cluster_level.h"

namespace core::server {
namespace {

using maintenance::Campaign;
using maintenance::Machine;
using maintenance::Stage;

constexpr std::size_t kMachineStatusBytesMax = 8 * limits::kKiB;

Result<Prepared> store_status(const maintenance::MachineStatus& status, bool allowed, Setting& s) {
  if (to_compact_json(status).size() > kMachineStatusBytesMax)
    return invalid("the machine's status is too large");
  const auto* stored = s.view.get<Machine>(status.id());
  model::RecordsChanged event;
  if (allowed) {
    const auto booted = stored == nullptr                    ? Index{}
                        : stored->status.boot == status.boot ? stored->booted
                                                             : s.view.index();
    event.records.push_back(record_of(Machine{status, booted}));
  } else if (stored != nullptr) {
    event.removed.push_back(Machine::kPlace.key(status.id()));
  } else {
    return Prepared(Answer{});
  }
  return Prepared(Write{std::move(event), Answer{}});
}

std::vector<maintenance::ServerState> servers_in(const Setting& s) {
  std::vector<maintenance::ServerState> out;
  if (s.servers != nullptr)
    for (const auto& peer : s.servers->peers)
      out.push_back({.id = peer.id, .name = peer.address, .voter = peer.voter});
  return out;
}

}  // namespace

model::RecordsChanged storing(const Campaign& campaign, const model::StateView& view) {
  const auto key = Campaign::kPlace.key("");
  const auto stored = view.record(key);
  return {.only_if = {{key, stored ? stored->modify_index : Index{}}},
          .records = {record_of(campaign)},
          .removed = {}};
}

Result<Prepared> prepare(const StartMaintenance& command, Setting& s) {
  const auto servers = servers_in(s);
  TRY(const auto plan, maintenance::plan_turns(s.view, servers, command.request));
  if (!plan.refusal.empty()) return Error{Errc::rejected, plan.refusal};
  Campaign next{.id = make_uuid(s.rng), .began = s.view.index(), .level = model::cluster_level(s.view)};
  if (const auto* stopped = maintenance::campaign_of(s.view); stopped != nullptr && stopped->active())
    next = {.id = stopped->id, .began = stopped->began, .level = stopped->level};
  next.attempt = make_uuid(s.rng);
  next.request = command.request;
  if (next.request.timeout == Duration::zero())
    next.request.timeout = next.request.reboots ? limits::kRebootTimeout : limits::kUpgradeTimeout;
  next.stage = next.request.reboots ? Stage::rebooting : Stage::trying;
  next.changed = {s.now};
  auto event = storing(next, s.view);
  s.view.each<Machine>([&](const Machine& machine) {
    if (!maintenance::is_member(s.view, servers, machine.status))
      event.removed.push_back(Machine::kPlace.key(machine.status.id()));
  });
  return Prepared(Write{std::move(event), Answer{}});
}

Result<Prepared> prepare(const CancelMaintenance& command, Setting& s) {
  const auto* stored = maintenance::campaign_of(s.view);
  if (stored == nullptr || stored->id != command.id || !stored->active())
    return Error{Errc::rejected, "that procedure has ended"};
  if (stored->stage == Stage::undoing || stored->stage == Stage::ending) return Prepared(Answer{});
  auto next = *stored;
  next.changed = {s.now};
  next.error = next.waiting = "";
  if (stored->request.reboots) {
    next.stage = Stage::ending;
  } else if (stored->is_reversible()) {
    next.stage = Stage::undoing;
    next.attempt = make_uuid(s.rng);
    next.current.clear();
    next.completed = 0;
  } else {
    return Error{Errc::rejected, "all machines run the new program, and the upgrade can no longer be undone"};
  }
  return Prepared(Write{storing(next, s.view), Answer{}});
}

Result<Prepared> prepare(const ReportServerMachine& command, Setting& s) {
  if (command.status.server.empty()) return invalid("the report names no server");
  return store_status(command.status, command.allowed, s);
}

Result<Prepared> prepare(const ReportClientMachine& command, Setting& s) {
  TRY(authenticated(command.node, command.secret_id, s));
  if (command.status.node != command.node || !command.status.server.empty())
    return Error{Errc::denied, "a client reports only its own node"};
  return store_status(command.status, command.allowed, s);
}

}  // namespace core::server
