// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/backups/restoring.h"

#include <algorithm>
#include <list>

#include "core/base/text/size.h"
#include "core/features/network/model/cluster_network.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/shrunken_backups.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/network/modes.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/trial.h"
#include "core/model/volume/volume_history.h"
#include "core/procedures/locks.h"
#include "core/sched/rank/select.h"

namespace core::server {

namespace {

using model::BackupStage;
using model::VolumeBackup;

Error restore_refused(std::string why) { return {Errc::rejected, std::move(why)}; }

std::string backup_label(const VolumeBackup& backup) {
  return backup.id.substr(0, 8) + " of " + format_rfc3339(backup.time.at);
}

std::string choice_label(const model::VolumeBackups& all, const VolumeBackup& backup) {
  const auto shrink = model::shrink_before(all, backup);
  return backup_label(backup) + " (" + (shrink ? shrink->text() : format_size(backup.bytes)) + ")";
}

// A volume that was made in the place of a lost one is soon backed up, with nothing but what its task has set
// up. Those backups stay when it gets the earlier volume's data from the trash.
Result<VolumeBackup> newest_backup(const model::VolumeBackups& all, const model::DynamicHostVolume& volume,
                                   WallTime now) {
  auto backups = all.backups;
  std::stable_partition(backups.begin(), backups.end(),
                        [](const VolumeBackup& one) { return one.bytes > 0; });
  const auto& newest = backups.front();
  const auto older = std::ranges::find_if(
      backups, [&](const VolumeBackup& one) { return one.volume != volume.id && one.bytes > 0; });
  if (newest.volume != volume.id || older == backups.end() ||
      (volume.filled && !volume.generation.supersedes(older->volume, {})) ||
      now - volume.create_time > limits::kTrashKept) {
    const auto shrink = model::shrink_before(all, newest);
    if (!shrink || !shrink->drastic) return newest;
    return restore_refused("name the backup of volume " + quoted(all.name) +
                           " by its ID, since the newest may lack the data: " + shrink->text());
  }
  return restore_refused("volume " + quoted(all.name) + " is new: name its own backup " +
                         choice_label(all, newest) + ", or the backup " + choice_label(all, *older) +
                         " of the earlier volume of that name");
}

Result<VolumeBackup> backup_named(BackupStep& step, const std::string& typed, WallTime now) {
  const auto& all = step.backups();
  const auto matches = [&](const VolumeBackup& one) { return one.id.starts_with(typed); };
  const auto found = std::ranges::find_if(all.backups, matches);
  if (found == all.backups.end())
    return Error{Errc::not_found, "volume " + quoted(all.name) + " has no backup" +
                                      (typed.empty() ? "" : " " + quoted(typed)) +
                                      (all.error.empty() ? "" : ": " + all.error)};
  if (typed.empty()) return newest_backup(all, step.volume(), now);
  if (std::ranges::count_if(all.backups, matches) > 1)
    return invalid(quoted(typed) + " is the beginning of several backups");
  return *found;
}

// The groups that have their data in a volume, and the nodes that can take it with them.
class VolumeHomes {
 public:
  VolumeHomes(const model::StateView& view, const model::DynamicHostVolume& volume)
      : view_(view), volume_(volume), fleet_(view) {
    for (sched::HostIndex host = 0; host < fleet_.hosts().size(); ++host)
      hosts_[fleet_.hosts()[host].node->id] = host;
    view.each<model::DynamicHostVolume>(
        [&](const model::DynamicHostVolume& other) { made_.insert(other.name); });
    view.each_job([&](const model::JobPtr& job) {
      if (job->ns != volume.ns || job->stop || (job->ends() && job->status == model::JobStatus::dead)) return;
      for (const auto& group : job->groups) {
        if (!model::asks_for_volume(group, volume.name)) continue;
        const auto history = model::volume_history(view, *job, volume.name);
        if (!history.volumes.empty() && !history.has(volume.id)) continue;
        groups_.emplace_back(job, &group);
        guests_.emplace_back(fleet_, without_dynamic_host_volumes(*job), group.name);
      }
    });
  }

  // What goes through all records comes last.
  Status check(const model::Node& node) {
    if (const auto why = unfit_for_backups(view_, node.id); !why.empty()) return restore_refused(why);
    if (!node.takes_work() || !hosts_.contains(node.id))
      return restore_refused("node " + node.name + " is not eligible");
    if (!node.attributes.find("plugins.host_volume.mkdir.version"))
      return restore_refused("node " + node.name + " creates no host volumes");
    for (auto& guest : guests_) {
      const auto* why = guest.feasibility.refusal(hosts_.at(node.id));
      if (why != nullptr || !sched::in_reach(guest.job, node))
        return restore_refused("group " + quoted(guest.group) + " of job " + quoted(guest.job.id.text) +
                               " cannot run on node " + node.name + ": " +
                               (why != nullptr ? *why : "it is for another datacenter or node pool"));
    }
    TRY(check_name_is_free_on(node, volume_, view_));
    return procedures::check_unlocked(view_, {{volume_.id, node.id}, {.node = node.id}}, own_run());
  }

  // The node that has or gets other volumes of its jobs; else the one with the fewest volumes.
  Result<NodeId> choose() {
    std::map<NodeId, std::pair<int, int>> ranks;
    view_.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& other) {
      const auto run = model::running_restore(view_, other);
      auto& rank = ranks[run ? run->node : other.node];
      ++rank.second;
      for (const auto& [job, group] : groups_)
        for (const auto& any : job->groups)
          if (other.ns == volume_.ns && model::asks_for_volume(any, other.name))
            rank.first = std::min(rank.first, &any == group ? -2 : -1);
    });
    std::vector<model::NodePtr> nodes;
    view_.each_node([&](const model::NodePtr& node) {
      if (!node->away()) nodes.push_back(node);
    });
    std::ranges::stable_sort(nodes, {}, [&](const model::NodePtr& node) { return ranks[node->id]; });
    for (const auto& node : nodes)
      if (!node->host_volumes.contains(volume_.name) && check(*node).ok()) return node->id;
    const auto first = nodes.empty() ? ok_status() : check(*nodes.front());
    return restore_refused("no node can take volume " + quoted(volume_.name) +
                           (first.ok() ? "" : ": " + first.error().detail));
  }

  std::vector<std::string> splits(const model::Node& node) const {
    std::vector<std::string> out;
    for (const auto& [job, group] : groups_)
      if (auto text = health::split_text(view_, *job, *group, volume_, node); !text.empty())
        out.push_back(std::move(text));
    return out;
  }

  bool in_host_network() const {
    return std::ranges::any_of(groups_, [](const auto& one) {
      return std::ranges::all_of(one.second->networks, &model::NetworkResource::is_host);
    });
  }

 private:
  struct Guest {
    Guest(const sched::Fleet& fleet, model::Job whole, std::string name)
        : job(std::move(whole)), group(std::move(name)), feasibility(fleet, job, *job.group(group)) {}
    model::Job job;
    std::string group;
    sched::Feasibility feasibility;
  };

  std::string own_run() const {
    const auto run = model::running_restore(view_, volume_);
    return run ? run->id : "";
  }

  // The group's other volumes may be restored next, so only those of nodes' configurations count.
  model::Job without_dynamic_host_volumes(model::Job job) const {
    for (auto& one : job.groups)
      std::erase_if(one.volumes, [&](const auto& named) {
        const auto& request = named.second;
        return model::asks_for_host(request) &&
               (request.create || request.per_alloc || made_.contains(request.source));
      });
    return job;
  }

  const model::StateView& view_;
  const model::DynamicHostVolume& volume_;
  sched::Fleet fleet_;
  std::map<NodeId, sched::HostIndex> hosts_;
  std::set<std::string> made_;
  std::list<Guest> guests_;
  std::vector<std::pair<model::JobPtr, const model::TaskGroup*>> groups_;
};

Result<NodeId> restore_target(const std::string& typed, const model::DynamicHostVolume& volume,
                              VolumeHomes& homes, const model::StateView& view) {
  const auto unfit = unfit_for_backups(view, volume.node);
  if (typed == kAnyNode && !unfit.empty()) return homes.choose();
  if (!typed.empty() && typed != kAnyNode) {
    TRY(const auto target, node_named(view, typed));
    if (target->id != volume.node) {
      TRY(homes.check(*target));
      return target->id;
    }
  }
  if (!unfit.empty())
    return restore_refused(unfit + (typed.empty() ? ": name another node to restore the volume on" : ""));
  if (volume.state != model::DynamicHostVolumeState::ready && volume.generation.id.empty())
    return restore_refused("volume " + quoted(volume.name) + " is not ready");
  return volume.node;
}

bool has_lost_copy(const model::DynamicHostVolume& volume, const model::StateView& view) {
  const auto node = view.node(volume.node);
  return node && !node->host_volumes.contains(volume.name) && volume.is_mkdir();
}

// After the loss of a node or its disk, the newest backup need not be the newest data. A copy on a node that
// is down may be lost too, so it only causes a warning.
Result<std::vector<std::string>> check_no_newer_copy(const model::DynamicHostVolume& volume,
                                                     const model::VolumeBackups& all,
                                                     const model::StateView& view) {
  std::vector<std::string> warnings;
  const auto node = view.node(volume.node);
  if ((node && !node->away() && !has_lost_copy(volume, view)) || all.torn || all.incomplete) return warnings;
  for (const auto& copy : model::spare_copies_of(view, volume)) {
    if (copy.kind == model::CopyKind::backup || copy.replaced) break;
    const auto which =
        (copy.kind == model::CopyKind::standby ? "the standby of volume " : "the copy of volume ") +
        quoted(volume.name);
    if (!view.node(copy.node)->away())
      return restore_refused(which + " has newer data than its backups: run `" + copy.command +
                             "`, or name a backup");
    if (warnings.empty())
      warnings.push_back(which + " on node " + copy.place +
                         ", which is down, may have newer data than its backups");
  }
  return warnings;
}

// The warnings for a restore that names no backup.
Result<std::vector<std::string>> check_newest(BackupStep& step, const Setting& s) {
  TRY(auto warnings, check_no_newer_copy(step.volume(), step.backups(), s.view));
  if (const auto newest = backup_named(step, "", s.now); newest.ok())
    if (const auto shrink = model::shrink_before(step.backups(), *newest)) warnings.push_back(shrink->text());
  return warnings;
}

Status begin_fetching(Result<VolumeBackup> chosen, BackupStep& step, const Setting& s) {
  TRY(auto backup, std::move(chosen));
  auto& run = step.run();
  const bool is_dump = backup.kind == model::BackupKind::dump;
  run.anew = run.node == run.from && (step.volume().state != model::DynamicHostVolumeState::ready ||
                                      (is_dump && has_lost_copy(step.volume(), s.view)));
  if (is_dump && step.backups().policy.restore_command.empty())
    return restore_refused("the backup is a dump, and the volume's `backup` block has no restore_command");
  if (is_dump && !run.elsewhere() && step.users().empty())
    return restore_refused("the backup is a dump, which restore_command reads in a task: run the job first");
  if (const auto node = s.view.node(run.node);
      is_dump && !run.elsewhere() && node && model::node_level(*node) < kLevel7)
    return restore_refused("the backup is a dump, and node " + node->name + " needs release " +
                           release_of(kLevel7) +
                           " to keep the data that it overwrites: upgrade that node, or name another");
  step.enter(BackupStage::fetching);
  run.chooses = false;
  run.backup = std::move(backup);
  return ok_status();
}

}  // namespace

Result<model::NodePtr> node_named(const model::StateView& view, const std::string& typed) {
  std::vector<model::NodePtr> found;
  view.each_node([&](const model::NodePtr& node) {
    if (node->name == typed || node->id.text.starts_with(typed)) found.push_back(node);
  });
  const auto keep_if = [&](auto is) {
    if (std::ranges::any_of(found, is)) std::erase_if(found, std::not_fn(is));
  };
  keep_if([&](const model::NodePtr& node) { return node->name == typed; });
  keep_if([](const model::NodePtr& node) { return !node->away(); });
  if (found.empty()) return Error{Errc::not_found, "there is no node " + quoted(typed)};
  if (found.size() > 1) return invalid(quoted(typed) + " names several nodes");
  return found.front();
}

Result<std::vector<std::string>> begin_restore(const RunVolumeBackup& command, BackupStep& step,
                                               const Setting& s) {
  const auto& volume = step.volume();
  const auto& all = step.backups();
  if (all.locked)
    return restore_refused("another cluster has made the backups of volume " + quoted(all.name) +
                           ": give its recovery key to `nomad volume restore`");
  TRY(auto warnings, command.backup.empty() ? check_newest(step, s) : std::vector<std::string>());
  VolumeHomes homes(s.view, volume);
  TRY(const auto node, restore_target(command.node, volume, homes, s.view));
  step.begin(command.run, BackupStage::listing, node, false);
  step.run().chooses = true;
  const bool has_none = all.backups.empty() && all.listed && all.error.empty() && all.seen_on == node;
  if (has_none || !command.backup.empty())
    TRY(begin_fetching(backup_named(step, command.backup, s.now), step, s));
  for (auto& split : homes.splits(*s.view.node(node))) warnings.push_back(std::move(split));
  if (const auto old = s.view.node(volume.node); old && old->away() && !model::is_trial(s.view))
    warnings.push_back(
        "node " + old->name +
        " does not answer, and may still run. What its tasks have written since the backup, and still write, "
        "is not in the restored volume. When it returns, it stops them and keeps that data");
  if (!all.policy.command.empty() && homes.in_host_network())
    warnings.emplace_back(model::has_firewall(*s.view.node(node))
                              ? "the task is in its node's network, so only the TCP ports that its job "
                                "declares are closed until the dump is loaded"
                              : "the node has no firewall, so clients can connect before the dump is loaded");
  return warnings;
}

// The run is the first stage of a restore, with another end: the node puts what it has fetched into its
// trash.
Status begin_extraction(const RunVolumeBackup& command, BackupStep& step, const Setting& s) {
  const auto& volume = step.volume();
  TRY(auto backup, backup_named(step, command.backup, s.now));
  VolumeHomes homes(s.view, volume);
  TRY(const auto node, unfit_for_backups(s.view, volume.node).empty() ? volume.node : homes.choose());
  step.begin(command.run, BackupStage::fetching, node, false);
  step.run().backup = std::move(backup);
  step.run().extracts = command.extracts;
  return ok_status();
}

void choose_backup(model::BackupReport listing, BackupStep& step, const Setting& s) {
  const auto& all = step.backups();
  const bool misses = step.misses_newest(listing.snapshots);
  step.take_listing(std::move(listing));
  if (misses)
    return step.end(
        "the newest backup, " + backup_label(all.backups.front()) + ", is not in " + all.policy.to +
        " of that node: copy the repository there, name the node that has made it, or name an older backup");
  if (const auto begun = begin_fetching(backup_named(step, "", s.now), step, s); !begun.ok())
    step.end(begun.error().detail);
}

}  // namespace core::server
