// SPDX-License-Identifier: MPL-2.0
// The orders and reports about standbys, and an operator's request for a failover.
#include <algorithm>

#include "core/base/id.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/model/event_volume_moves.h"
#include "core/features/volumes/moves/planning.h"
#include "core/features/volumes/standby/failover.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/procedures/locks.h"
#include "core/server/rpc/data_source.h"

namespace core::server {
namespace {

constexpr std::size_t kAgentIdBytes = 36;  // a UUID

Result<Prepared> cancel_failover(model::VolumeStandby standby, const std::string& id, const Setting& s) {
  if (!standby.is_fenced() || standby.failover->id != id || standby.is_in(model::FailoverStage::switching))
    return Error{Errc::rejected, "that failover has switched to the standby, or has ended"};
  advance_failover(standby, model::FailoverStage::failed, s.now, "it was canceled");
  standby.suspended = true;
  return Prepared(Write{storing_standby(standby, s.view), Answer{}});
}

// The time of a copy by the leader's clock, since the clocks of nodes are not trusted. It is rounded down to
// whole seconds for display.
WallTime time_of_copy(Duration age, WallTime now) {
  const auto exact = now + -std::clamp<Duration>(age, {}, 10 * limits::kYear);
  return {exact.ns - exact.ns % Duration(1s).count()};
}

// Both nodes report the stop of the primary's agent, since either may be unable to reach the servers.
// The stop of the standby's agent replaces no such report, and ends when the standby is current again.
void note_stopped_agent(model::VolumeStandby& standby, const model::StandbyReport& report) {
  if (report.status.current && standby.stopped_agent == model::kAgentOfStandby) standby.stopped_agent.clear();
  if (report.stopped_agent == model::kAgentOfStandby ? standby.stopped_agent.empty()
                                                     : !report.stopped_agent.empty())
    standby.stopped_agent = report.stopped_agent.substr(0, kAgentIdBytes);
}

// Moves the volumes to their standby. The primary's agent waits for that, so their jobs lose no write.
Result<Prepared> hand_over(const model::VolumeStandby& standby, Setting& s) {
  const auto volume = model::find_dynamic_host_volume(s.view, standby.ns, standby.members.at(0).id);
  if (!volume || !volume->move.empty() || volume->node != standby.primary) return Prepared(Answer{});
  if (!hands_over(standby, s.view)) return Error{Errc::rejected, "the volumes wait for their machine"};
  TRY(auto move, plan_volume_move(s.view, *volume, standby.node, s.rng));
  move.at_shutdown = true;
  return Prepared(Write{model::VolumeMoveStarted{std::move(move)}, Answer{}});
}

// The primary's agent stops, has resumed after such a stop, has ended a waiver, or its machine shuts down.
Result<Prepared> prepare_report_of_primary(const model::StandbyReport& report, const NodeId& node,
                                           Setting& s) {
  const auto& view = s.view;
  const model::VolumeStandby* stored = nullptr;
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& one) {
    if (one.primary == node && one.pairing == report.pairing) stored = &one;
  });
  if (stored == nullptr || stored->is_in(model::FailoverStage::switching)) return Prepared(Answer{});
  if (report.shuts_down) return hand_over(*stored, s);
  auto standby = *stored;
  if (!standby.waived && standby.waiver == report.ended_waiver) standby.waiver.clear();
  if (!report.resumed)
    note_stopped_agent(standby, report);
  else if (standby.stopped_agent == report.stopped_agent)
    standby.stopped_agent.clear();
  if (standby.stopped_agent == stored->stopped_agent && standby.waiver == stored->waiver)
    return Prepared(Answer{});
  return Prepared(Write{storing_standby(standby, view), Answer{}});
}

}  // namespace

void add_standby_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out) {
  view.each_record_in(model::VolumeStandby::kPlace, [&](const model::RecordPtr& record) {
    const auto* standby = model::contents_of<model::VolumeStandby>(*record);
    if (standby == nullptr) return;
    const bool replaced = !standby->has_copy() && !standby->former.empty() && standby->former.back() == node;
    if (standby->primary != node && standby->node != node && !replaced) return;
    out.stamp += standby->id + "@" + to_string(record->modify_index) + "/" + to_string(out.epoch) + " ";
    auto& order = out.standbys.emplace_back(model::StandbyOrder{*standby, out.epoch});
    if (standby->node != node) return;
    for (const auto& member : standby->members)
      if (auto volume = model::find_dynamic_host_volume(view, standby->ns, member.id))
        order.volumes.push_back(std::move(*volume));
    if (const auto primary = view.node(standby->primary))
      order.token = data_token(primary->secret_id, AllocId{standby->pairing});
    out.stamp += order.token.empty() ? "alone " : "";
  });
}

Result<Prepared> prepare(const FailOverVolume& command, Setting& s) {
  if (!is_uuid(command.id)) return invalid("the id of a failover must be a UUID");
  const auto volume = model::find_dynamic_host_volume(s.view, command.ns, command.volume);
  if (!volume) return Error{Errc::not_found, "no such volume: " + command.volume};
  const auto* stored = model::standby_of(s.view, *volume);
  if (stored == nullptr)
    return Error{Errc::rejected, "volume " + quoted(volume->name) + " has no standby block"};
  if (command.cancel) return cancel_failover(*stored, command.id, s);
  TRY(procedures::check_unlocked(s.view, {{volume->id}}));
  // Members that are still being copied for the first time stay where they are.
  auto standby = stored->has_copy_of(volume->id) ? model::copied_part(*stored) : *stored;
  if (const auto possible = check_failover(standby, s.view); !possible.ok())
    return within("volume " + quoted(volume->name) + " cannot fail over", possible.error());
  const auto primary = s.view.node(standby.primary);
  if (!standby.waiver.empty() && (!primary || primary->away())) {
    if (!command.force)
      return Error{Errc::rejected,
                   "the tasks of volume " + quoted(volume->name) +
                       " have no lease, so they may still run: switch its machine off, and add -force"};
    standby.waiver.clear();
  }
  if (stored->status.epoch != model::Epochs::of(s.view).current() && !command.force)
    return Error{
        Errc::rejected,
        "the cluster's state was restored since the standby's last copy, so the volume may be in use "
        "on a machine that the servers do not reach: switch off all machines that are down, and add -force"};
  begin_failover(standby, command.id, false, s);
  Answer answer;
  for (const auto& member : stored->members)
    if (!standby.has_volume(member.id))
      answer.warnings.push_back(
          "the standby has no copy of volume " + quoted(member.name) +
          " yet, so that stays behind, and the groups that use it wait; see `nomad why`");
  if (primary && !primary->away())
    answer.warnings.push_back(
        "node " + primary->name + " is not down. Its tasks are killed when their lease ends; `" +
        model::volume_command("move", volume->ns, volume->id) + "` would stop them in good order");
  if (!s.view.node(standby.node)->takes_work())
    answer.warnings.push_back("node " + standby.failover->to +
                              " is not eligible, so the jobs wait until it is");
  else if (!standby.obstacle.empty())
    answer.warnings.push_back("the jobs may have to wait: " + standby.obstacle);
  return Prepared(Write{storing_standby(standby, s.view), std::move(answer)});
}

Result<Prepared> prepare(ReportStandby&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& report = command.report;
  if (report.id.empty()) return prepare_report_of_primary(report, node->id, s);
  const auto* stored = s.view.get<model::VolumeStandby>(report.id);
  if (stored == nullptr || stored->pairing != report.pairing ||
      stored->is_in(model::FailoverStage::switching))
    return Prepared(Answer{});
  if (stored->node != node->id) return Error{Errc::denied, "this node is not the standby"};
  auto standby = *stored;
  auto& status = standby.status = {.current = report.status.current,
                                   .time = {time_of_copy(report.age, s.now)},
                                   .error = report.status.error.substr(0, limits::kVolumeErrorBytesMax),
                                   .epoch = (report.status.current ? report.status : stored->status).epoch};
  for (const auto& member : standby.members)
    if (model::has_all(report.status.copied, {member})) status.copied.push_back(member);
  note_stopped_agent(standby, report);
  if (standby.is_in(model::FailoverStage::promoting) && report.failover == standby.failover->id)
    finish_promotion(standby, std::move(report.entries), s);
  return Prepared(Write{storing_standby(standby, s.view), Answer{}});
}

}  // namespace core::server
