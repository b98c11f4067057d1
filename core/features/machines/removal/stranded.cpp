// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/removal/stranded.h"

#include <algorithm>
#include <map>

#include "core/features/ingress/jobs.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/orders.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/moves/planning.h"
#include "core/leader/node_data.h"
#include "core/model/access/members.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/alloc/stopping/stop_time.h"
#include "core/model/settings/restore_roll.h"
#include "core/model/stored_record.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::server {
namespace {

// The most losses that the error names. Its text is stored with a removal that has stopped.
constexpr std::size_t kLossesNamed = 10;

std::string job_label(const model::Allocation& alloc) {
  const auto job = alloc.job_key();
  return "job " + quoted(job.id.text) + (job.ns == "default" ? "" : " in namespace " + quoted(job.ns));
}

// Why the allocation's ephemeral disk would not reach its successor; empty if it would, or need not.
std::string why_disk_stays(const model::StateView& view, bool silent, const model::Allocation& alloc,
                           const model::EphemeralDisk& disk, bool no_room) {
  const auto job = view.job(alloc.job_key());
  const bool left_behind = silent && (disk.sticky || disk.migrate) && job && !job->stop &&
                           !job->everywhere(alloc.task_group) && !alloc.next_allocation->empty() &&
                           (alloc.client_status == model::ClientStatus::lost || !alloc.client_terminal());
  if (left_behind) return "the node cannot hand it over, so its replacement starts with an empty disk";
  if (model::has_data_left_behind(alloc, view)) return "its replacement has started without it";
  if (!disk.migrate)
    return disk.sticky && leader::is_current_instance(view, alloc) ? "ephemeral_disk.migrate is not set" : "";
  const auto hand_over = model::hand_over_of(alloc, view);
  if (hand_over == model::HandOver::none || alloc.job->everywhere(alloc.task_group)) return "";
  if (silent) return "the node cannot hand it over";
  if (hand_over == model::HandOver::copying)
    return view.node(alloc.node_id)->drain ? "" : "it is still being copied";
  return no_room || hand_over == model::HandOver::unplaced ? "no other node takes the allocation" : "";
}

void add_host_volumes(const model::StateView& view, const NodeId& id,
                      std::map<std::string, std::set<std::string>> writers, const NodeMoves& moves,
                      std::vector<Stranded>& out) {
  const auto node = view.node(id);
  const auto add = [&](const std::string& ns, const std::string& name, const std::string& path,
                       const std::optional<health::SpareCopy>& copy) {
    auto text = (copy ? "host volume " : "the only copy of host volume ") + quoted(name) +
                " is on this machine, in " + path;
    const char* joint = "; it is used by ";
    for (const auto& job : writers[name]) text += std::exchange(joint, ", ") + job;
    if (copy)
      text += "; its newest copy is " + copy->text() +
              (!node || node->away() ? ", which `" + copy->command + "` brings back" : "");
    out.push_back({StrandedKind::host_volume, ns, name, std::move(text)});
  };
  model::each_dynamic_host_volume(view, [&](const model::DynamicHostVolume& volume, const model::RecordPtr&) {
    if (volume.node != id || volume.host_path.empty() ||
        volume.state == model::DynamicHostVolumeState::deleting)
      return;
    for (const auto& move : moves.moves)
      if (move.has_volume(volume.id))
        return out.push_back({StrandedKind::move, volume.ns, volume.name,
                              "host volume " + quoted(volume.name) + " is moved to another node"});
    add(volume.ns, volume.name, volume.host_path, health::newest_copy(view, volume));
    if (const auto why = moves.stuck.find(volume.id); why != moves.stuck.end())
      out.back().text += "; it cannot be moved: " + why->second;
  });
  if (!node) return;
  for (const auto& [name, volume] : node->host_volumes)
    if (volume.id.empty() && !volume.read_only && !writers[name].empty())
      add("", name, volume.path, std::nullopt);
}

// Adds the node's copies that may have the newest data of a volume: those that restored servers have not
// adopted yet, and the sides of a fork.
void add_rival_copies(const model::StateView& view, const NodeId& node, std::vector<Stranded>& out) {
  for (const auto& [key, survey] : survey_copies(view))
    for (const auto& rival : survey.rivals)
      if (const auto& volume = rival.mark->volume; rival.report->node == node)
        out.push_back({StrandedKind::host_volume, volume.ns, volume.name,
                       "the newest data of host volume " + quoted(volume.name) +
                           " may be on this machine, in " + volume.host_path + "; see `nomad why`"});
}

// Adds the volumes that the node got after the restored snapshot was saved. Until the node reports its
// copies, only the roll call knows of them.
void add_unreported_copies(const model::StateView& view, const NodeId& node, std::vector<Stranded>& out) {
  const auto record = view.record(model::kRestoreRollRecord);
  const auto* roll = record ? model::contents_of<model::RestoreRoll>(*record) : nullptr;
  if (roll == nullptr || !roll->awaited.contains(node) || !roll->later_volumes.contains(node)) return;
  for (const auto& volume : roll->later_volumes.at(node)) {
    const auto slash = volume.find('/');
    const auto ns = volume.substr(0, slash), name = volume.substr(slash + 1);
    if (std::ranges::none_of(out, [&](const Stranded& one) {
          return one.kind == StrandedKind::host_volume && one.ns == ns && one.name == name;
        }))
      out.push_back({StrandedKind::host_volume, ns, name,
                     "the newest data of host volume " + quoted(name) +
                         " may be on this machine, which has not reported since the restore of a snapshot"});
  }
}

void add_standbys(const model::StateView& view, const NodeId& node, std::vector<Stranded>& out) {
  view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
    if (standby.node != node || !model::copied_part(standby).has_copy()) return;
    const auto primary = view.node(standby.primary);
    const auto& first = standby.members.at(0);
    const auto text = "this machine has the standby of " + standby.label();
    if (primary && !primary->away() && !standby.is_fenced())
      return out.push_back(
          {StrandedKind::copy, standby.ns, first.name, text + "; a new one is made if another node fits"});
    out.push_back({StrandedKind::host_volume, standby.ns, first.name,
                   text + ", which may be the last copy; `" +
                       model::volume_command("failover", standby.ns, first.id) + "` makes it the volume"});
  });
}

// Adds the other copies on the node that are the best of a volume without its node.
void add_last_copies(const model::StateView& view, const NodeId& node, std::vector<Stranded>& out) {
  for (const auto& [volume, copy] : model::last_copies_on(view, node))
    if (copy.kind != model::CopyKind::standby && volume->node != node)
      out.push_back({StrandedKind::host_volume, volume->ns, volume->name,
                     "the newest copy of volume " + quoted(volume->name) + " is " + copy.name + "; `" +
                         copy.command + "` makes it the volume"});
}

// Adds the backups and the trash on the node. They need no force: the volumes themselves are elsewhere, or
// are listed separately.
void add_earlier_data(const model::StateView& view, const NodeId& node, std::vector<Stranded>& out) {
  view.each<model::VolumeBackups>([&](const model::VolumeBackups& all) {
    if (all.seen_on == node && all.policy.to.starts_with('/') && !all.backups.empty())
      out.push_back({StrandedKind::copy, all.ns, all.name,
                     "the backups of volume " + quoted(all.name) + " stay in " + all.policy.to +
                         " of this machine: copy them, unless other machines mount that directory"});
  });
  if (const auto* copies = view.get<model::NodeCopies>(node.text))
    for (const auto& entry : copies->trash)
      if (entry.reason == model::TrashReason::deleted || entry.reason == model::TrashReason::replaced)
        out.push_back({StrandedKind::copy, entry.volume.ns, entry.volume.name,
                       "the trash of this machine has data of volume " + quoted(entry.volume.name) + ", in " +
                           entry.path});
}

// The single-writer CSI volumes to which a task on the node may still write without the servers knowing.
std::vector<Stranded> unconfirmed_writers(const model::StateView& view, const NodeId& id, bool silent) {
  std::vector<Stranded> out;
  model::each_csi_volume(view, [&](const model::CsiVolume& volume, const model::RecordPtr&) {
    for (const auto& [holder, claim] : volume.claims) {
      if (claim.node != id || !model::holds_only_writer(claim)) continue;
      const auto alloc = view.alloc(holder);
      const bool unreported = !alloc || alloc->client_status == model::ClientStatus::lost;
      if (!unreported && (!silent || alloc->client_terminal())) continue;
      out.push_back({StrandedKind::writer, volume.ns, volume.id,
                     "a task on this machine may still write to volume " + quoted(volume.id) +
                         ", which would get a second writer unless the machine is switched off"});
      return;
    }
  });
  return out;
}

}  // namespace

NodeId last_node_of(const model::StateView& view, const model::MachineIds& machine) {
  const auto* member = machine.node.empty() ? view.get<model::ClusterMember>(machine.member) : nullptr;
  return member != nullptr && !view.node(member->node) ? member->node : machine.node;
}

std::vector<Stranded> stranded_by(const model::StateView& view, const NodeId& id, const JobGroups& unplaced,
                                  bool at_once, const NodeMoves* moves) {
  if (id.empty()) return {};
  const auto node = view.node(id);
  const bool silent = at_once || !node || node->away() || model::is_awaited_after_restore(view, id);
  auto out = unconfirmed_writers(view, id, silent);
  std::map<std::string, std::set<std::string>> writers;  // host volume -> jobs
  auto moving = moves != nullptr ? *moves : NodeMoves{};
  if (moves != nullptr && !silent)
    for (auto& move : model::moves_off(view, id)) moving.moves.push_back(std::move(move));
  JobGroups named;
  for (const auto& alloc : view.allocs_on(id)) {
    const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
    if (group == nullptr) continue;
    const auto job = alloc->job_key();
    if (job == ingress::job_key(ingress::kProxyJob) && !alloc->terminal())
      out.push_back({StrandedKind::job, job.ns, job.id.text,
                     "the visitors of its proxy: take the machine out of DNS and load balancers first"});
    const bool no_room =
        unplaced.contains({job, group->name}) &&
        std::ranges::none_of(moving.moves, [&](const auto& move) { return move.is_used_by(*alloc); });
    // The replacement waits for stop_on_client_after only while the node is registered. The removal would end
    // that wait early.
    if (silent && !alloc->client_terminal() && model::time_to_end_unheard(*alloc))
      out.push_back({StrandedKind::writer, job.ns, job.id.text,
                     alloc->name + " (" + job_label(*alloc) +
                         ") may run until its stop_on_client_after has passed, and would get a second "
                         "instance unless the machine is switched off"});
    const auto disk = group->ephemeral_disk.value_or(model::EphemeralDisk{});
    if (const auto why = why_disk_stays(view, silent, *alloc, disk, no_room); !why.empty())
      out.push_back({StrandedKind::disk, job.ns, job.id.text,
                     "the sticky disk of " + alloc->name + " (" + job_label(*alloc) +
                         ") cannot leave this machine: " + why});
    if ((group->volumes.empty() && !no_room) || !leader::is_current_instance(view, *alloc)) continue;
    for (const auto& [name, request] : group->volumes)
      if (model::asks_for_host(request) && !request.read_only)
        writers[model::volume_source_of(request, alloc->name)].insert(job_label(*alloc));
    if (no_room && named.insert({job, group->name}).second)
      out.push_back({StrandedKind::job, job.ns, job.id.text,
                     "group " + quoted(group->name) + " of " + job_label(*alloc) + " fits on no other node"});
  }
  add_host_volumes(view, id, std::move(writers), moving, out);
  add_rival_copies(view, id, out);
  add_unreported_copies(view, id, out);
  add_standbys(view, id, out);
  add_last_copies(view, id, out);
  add_earlier_data(view, id, out);
  std::ranges::stable_sort(out, {}, &Stranded::kind);
  return out;
}

Status check_nothing_lost(const std::vector<Stranded>& stranded) {
  std::string text;
  std::size_t count = 0;
  for (const auto& one : stranded)
    if (one.needs_force() && ++count <= kLossesNamed) text += (text.empty() ? "" : "; ") + one.text;
  if (count == 0) return ok_status();
  if (count > kLossesNamed) text += "; and " + std::to_string(count - kLossesNamed) + " more";
  return Error{Errc::conflict, "data could be lost: " + text};
}

}  // namespace core::server
