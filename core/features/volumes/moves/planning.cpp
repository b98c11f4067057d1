// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/moves/planning.h"

#include <algorithm>
#include <memory>
#include <set>

#include "core/base/text/integer.h"
#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/settings/epochs.h"
#include "core/model/volume/instance_volumes.h"
#include "core/model/volume/volume_history.h"
#include "core/procedures/locks.h"
#include "core/sched/rank/select.h"

namespace core::server {
namespace {

using model::DynamicHostVolume;
using model::VolumeMove;

Error unmovable(std::string why) { return {Errc::rejected, std::move(why)}; }

std::string group_label(const model::Job& job, const model::TaskGroup& group) {
  return "group " + quoted(group.name) + " of job " + quoted(job.id.text);
}

// An instance of a group, with the names of the host volumes that it needs on one node.
struct VolumeUser {
  model::JobPtr job;
  const model::TaskGroup* group = nullptr;
  std::map<std::string, bool> volumes;  // whether it writes to them
};

VolumeUser volume_user(const model::JobPtr& job, const model::TaskGroup& group, std::string_view instance) {
  VolumeUser user{job, &group, {}};
  for (const auto& [label, request] : group.volumes)
    if (model::asks_for_host(request))
      user.volumes[model::volume_source_of(request, instance)] |= !request.read_only;
  return user;
}

// The volumes that must move together, and the groups that use them.
struct MoveLoad {
  VolumeMove move;
  std::vector<VolumeUser> users;
  std::string refusal;
};

class MovePlanner {
 public:
  MovePlanner(const model::StateView& view, model::NodePtr source, Rng& rng, const std::string& without = {})
      : view_(view), source_(std::move(source)), rng_(rng), fleet_(view) {
    model::each_dynamic_host_volume(view, [&](const DynamicHostVolume& volume, const auto&) {
      names_[volume.node].insert(volume.name);
      if (volume.node == source_->id) here_.emplace(volume.name, volume);
    });
    model::each_volume_move(view, [&](const VolumeMove& move, Index) {
      if (move.id == without || !move.active()) return;
      if (move.before_switch()) return promise(move);
      for (const auto& volume : move.volumes)
        leftovers_.emplace(move.failed() ? move.target : move.source, volume.id);
    });
    view.each_job([&](const model::JobPtr& job) { add_users(job); });
    for (const auto& alloc : view.pick_on(source_->id, model::is_live))
      if (const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr)
        add_user(volume_user(alloc->job, *group, alloc->name));
  }

  const std::map<std::string, DynamicHostVolume>& volumes() const { return here_; }

  MoveLoad load_of(const DynamicHostVolume& first) const { return load_of(std::vector{first}); }

  MoveLoad load_of(std::vector<DynamicHostVolume> first) const {
    MoveLoad load;
    auto& move = load.move;
    move.ns = first.at(0).ns;
    move.source = source_->id;
    move.source_name = source_->name;
    move.volumes = std::move(first);
    std::set<std::size_t> seen;
    for (std::size_t next = 0; next < move.volumes.size(); ++next) {
      const auto [begin, end] = users_of_.equal_range(move.volumes[next].name);
      for (auto at = begin; at != end; ++at)
        if (seen.insert(at->second).second) add_to_load(users_[at->second], load);
    }
    return load;
  }

  void reserve_for(const model::VolumeStandby& standby) {
    if (standby.node.empty() || !standby.obstacle.empty()) return;
    VolumeMove move;
    move.ns = standby.ns;
    move.source = source_->id;
    move.target = standby.node;
    for (const auto& member : standby.members)
      if (const auto found = here_.find(member.name); found != here_.end())
        move.volumes.push_back(found->second);
    promise(move);
  }

  // Errc::rejected if the volumes cannot leave their node, wherever to.
  Status check_source(const MoveLoad& load) const {
    if (!load.refusal.empty()) return unmovable(load.refusal);
    if (source_->away()) return unmovable("its node " + source_->name + " is down");
    for (const auto& volume : load.move.volumes) {
      const auto which = "volume " + quoted(volume.name);
      if (volume.pinned)
        return unmovable("job " + quoted(volume.created_by.text) + " uses paths of the host " +
                         source_->name + ", and " + which + " keeps it there");
      if (!volume.move.empty()) return unmovable(which + " is being moved already");
      if (volume.is_held()) return unmovable(which + " " + std::string(to_word(volume.hold)));
      TRY(procedures::check_unlocked(view_, {{volume.id}}));
      if (const auto* backups = view_.get<model::VolumeBackups>(volume.ns + "/" + volume.id);
          backups != nullptr && backups->unfilled)
        return unmovable(which + " has an unfinished restore");
      if (volume.state != model::DynamicHostVolumeState::ready ||
          !source_->host_volumes.contains(volume.name))
        return unmovable(which + " is not ready");
    }
    return ok_status();
  }

  Result<VolumeMove> plan(MoveLoad load, const NodeId& wanted) {
    TRY(check_source(load));
    TRY(const auto target, choose(load, wanted));
    load.move.id = make_uuid(rng_);
    load.move.epoch = model::Epochs::of(view_).current();
    load.move.target = target->id;
    load.move.target_name = target->name;
    promise(load.move);
    return std::move(load.move);
  }

  // Chooses the target among the nodes that fit. It prefers the standby, then the node with the fewest
  // volumes, then the one with the most free disk.
  Result<model::NodePtr> choose(const MoveLoad& load, const NodeId& wanted) {
    const auto* standby = model::standby_of(view_, load.move.volumes.at(0));
    std::vector<std::tuple<bool, std::size_t, std::int64_t, sched::HostIndex>> order;
    for (sched::HostIndex host = 0; host < fleet_.hosts().size(); ++host) {
      const auto& node = *fleet_.hosts()[host].node;
      if (wanted.empty() ? node.id == source_->id : node.id != wanted) continue;
      const auto free =
          parse_integer<std::int64_t>(node.attributes.find("unique.storage.bytesfree").value_or(""));
      order.emplace_back(standby == nullptr || standby->node != node.id, names_[node.id].size(),
                         -std::max<std::int64_t>(free.value_or(0), 0), host);
    }
    if (order.empty())
      return unmovable(wanted.empty() ? "there is no other node" : "there is no node " + wanted.text);
    std::ranges::sort(order);
    auto guests = guests_of(load);
    std::map<std::string, std::size_t> reasons;
    for (const auto& [other, volumes, free, host] : order) {
      const auto node = fleet_.hosts()[host].node;
      auto why = misfit_of_volumes(load.move, *node, wanted.empty());
      if (why.empty()) why = misfit_of_groups(load.move, guests, host);
      if (why.empty()) return node;
      if (!wanted.empty()) return unmovable("node " + node->name + " cannot take it: " + why);
      ++reasons[std::move(why)];
    }
    std::string text;
    for (const auto& [reason, nodes] : reasons)
      text += (text.empty() ? "" : "; ") + reason + " (" + std::to_string(nodes) +
              (nodes == 1 ? " node)" : " nodes)");
    return unmovable("no other node can take it: " + text);
  }

 private:
  // A copy of a job without its requests for the moving volumes, to check its feasibility on a target.
  struct Guest {
    model::Job job;
    std::map<std::string, sched::Feasibility> groups = {};
  };
  using Guests = std::map<model::JobKey, Guest>;

  void add_users(const model::JobPtr& job) {
    if (!job->parent_id.empty() && job->status == model::JobStatus::dead) return;
    for (const auto& group : job->groups) {
      if (group.volumes.empty()) continue;
      const bool apart =
          std::ranges::any_of(group.volumes, [](const auto& one) { return one.second.per_alloc; });
      const auto count = apart ? std::max<std::int64_t>(group.count.value_or(1), 1) : 1;
      for (std::int64_t index = 0; index < count; ++index) {
        auto user = volume_user(job, group,
                                model::alloc_name(job->id, group.name, static_cast<std::uint64_t>(index)));
        if (may_run_here(user)) add_user(std::move(user));
      }
    }
  }

  // True if the source has all volumes of the user, and the job's data is not in other volumes with the same
  // names.
  bool may_run_here(const VolumeUser& user) const {
    return std::ranges::all_of(user.volumes, [&](const auto& one) {
      const auto made = here_.find(one.first);
      if (made == here_.end()) return source_->host_volumes.contains(one.first);
      if (made->second.ns != user.job->ns) return false;
      const auto history = model::volume_history(view_, *user.job, one.first);
      return history.volumes.empty() || history.has(made->second.id);
    });
  }

  void add_user(VolumeUser user) {
    if (user.volumes.empty()) return;
    for (const auto& [name, writes] : user.volumes) users_of_.emplace(name, users_.size());
    users_.push_back(std::move(user));
  }

  void add_to_load(const VolumeUser& user, MoveLoad& load) const {
    if (user.job->ns != load.move.ns) return;
    load.users.push_back(user);
    for (const auto& [name, writes] : user.volumes) {
      const auto made = here_.find(name);
      if (made != here_.end() && !load.move.has_volume(made->second.id))
        load.move.volumes.push_back(made->second);
      if (made == here_.end() && writes && !user.job->stop)
        load.refusal = group_label(*user.job, *user.group) + " also writes to " + quoted(name) +
                       ", a volume of the node's configuration, which cannot be moved";
    }
  }

  std::vector<model::AllocPtr> allocs_to_move(const VolumeMove& move) const {
    auto allocs = view_.allocs_on(move.source);
    std::erase_if(allocs, [&](const model::AllocPtr& alloc) {
      return !move.is_used_by(*alloc) ||
             (alloc->terminal() && std::ranges::count(move.stopped, alloc->id) == 0);
    });
    return allocs;
  }

  void promise(const VolumeMove& move) {
    for (const auto& volume : move.volumes) names_[move.target].insert(volume.name);
    for (const auto& alloc : allocs_to_move(move)) promised_[move.target] += model::amount(*alloc);
  }

  std::string misfit_of_volumes(const VolumeMove& move, const model::Node& node, bool same_pool) {
    if (!node.takes_work()) return "it is not ready or not eligible";
    if (same_pool && node.node_pool != source_->node_pool) return "it is in another node pool";
    for (const auto& volume : move.volumes) {
      const auto plugin = model::volume_on_target(move, volume).plugin_id;
      if (!node.attributes.find("plugins.host_volume." + plugin + ".version"))
        return "it lacks the plugin " + quoted(plugin);
      if (const auto why = volume.standby ? model::unfit_for_standby(node) : ""; !why.empty())
        return "it has " + why;
      if (const auto why = volume.snapshots ? model::unfit_for_snapshots(node) : ""; !why.empty())
        return "it has " + why;
      if (leftovers_.contains({node.id, volume.id}))
        return "it has yet to delete an earlier copy of " + quoted(volume.name);
      if (node.host_volumes.contains(volume.name) || names_[node.id].contains(volume.name))
        return "it has a host volume " + quoted(volume.name) + " already";
      for (const auto& constraint : volume.constraints)
        if (const sched::Predicate rule(constraint); !rule.holds(node))
          return "volume " + quoted(volume.name) + " has the constraint " + rule.reason();
    }
    return {};
  }

  Guests guests_of(const MoveLoad& load) const {
    Guests guests;
    for (const auto& user : load.users) {
      const auto job = view_.job(model::key(*user.job));
      if (!job || job->stop || job->status == model::JobStatus::dead ||
          job->group(user.group->name) == nullptr)
        continue;
      const auto [at, fresh] = guests.try_emplace(model::key(*job), Guest{*job});
      auto& guest = at->second;
      const auto moves = [&](const auto& one) {
        return model::asks_for_host(one.second) &&
               (one.second.per_alloc ||
                std::ranges::count(load.move.volumes, one.second.source, &DynamicHostVolume::name) > 0);
      };
      if (fresh)
        for (auto& group : guest.job.groups) std::erase_if(group.volumes, moves);
      guest.groups.try_emplace(user.group->name, fleet_, guest.job, *guest.job.group(user.group->name));
    }
    return guests;
  }

  std::string misfit_of_groups(const VolumeMove& move, Guests& guests, sched::HostIndex host) {
    const auto& at = fleet_.hosts()[host];
    for (auto& [key, guest] : guests)
      for (auto& [name, feasibility] : guest.groups) {
        const auto who = group_label(guest.job, *guest.job.group(name));
        if (!sched::in_reach(guest.job, *at.node)) return who + " is not for its datacenter or node pool";
        if (const auto* why = feasibility.refusal(host)) return who + " cannot run there: " + *why;
      }
    const auto allocs = allocs_to_move(move);
    auto used = fleet_.used(host);
    used += promised_[at.node->id];
    for (const auto& alloc : allocs) used += model::amount(*alloc);
    if (const auto dimension = model::over(used, at.capacity); !dimension.empty() && !allocs.empty())
      return "it has too little free " + std::string(dimension);
    for (const auto& [key, guest] : guests)
      if (auto why = misfit_of_allocs(guest.job, allocs, host); !why.empty()) return why;
    return {};
  }

  // Ports, devices, and the rules about the job's other allocations.
  std::string misfit_of_allocs(const model::Job& job, const std::vector<model::AllocPtr>& allocs,
                               sched::HostIndex host) {
    const auto all = view_.allocs_of(model::key(job));
    sched::Selector selector(fleet_, job, all, {}, rng_);
    for (const auto& alloc : allocs)
      if (alloc->job_key() == model::key(job)) selector.stop(*alloc);
    for (const auto& alloc : allocs) {
      const auto* group = alloc->job_key() == model::key(job) ? job.group(alloc->task_group) : nullptr;
      if (group == nullptr) continue;
      const auto index = static_cast<std::size_t>(group - job.groups.data());
      const auto found = selector.place_on(host, {index, alloc->name, {}, std::nullopt, false});
      const auto* failure = std::get_if<sched::Selector::Failure>(&found);
      if (failure == nullptr) continue;
      std::string why = "no room";
      for (const auto& [reason, nodes] : failure->metrics.constraint_filtered) why = reason;
      for (const auto& [reason, nodes] : failure->metrics.dimension_exhausted) why = reason;
      return group_label(job, *group) + " cannot run there: " + why;
    }
    return {};
  }

  const model::StateView& view_;
  model::NodePtr source_;
  Rng& rng_;
  sched::Fleet fleet_;
  std::map<std::string, DynamicHostVolume> here_;  // by name
  std::vector<VolumeUser> users_;
  std::multimap<std::string, std::size_t> users_of_;  // by the name of a volume
  std::map<NodeId, std::set<std::string>> names_;     // of the volumes that a node has, or will get
  std::map<NodeId, model::Amount> promised_;          // resources reserved for the allocations of other moves
  std::set<std::pair<NodeId, std::string>>
      leftovers_;  // copies that are still to be deleted, by the volume's id
};

// True if all volumes of the load belong to single instances. After a scale-down such a volume has no user,
// so the job that created it is consulted.
bool is_of_instances(const MoveLoad& load, const model::StateView& view) {
  if (!load.users.empty())
    return std::ranges::all_of(load.users, [](const VolumeUser& user) {
      return std::ranges::all_of(user.group->volumes, [&](const auto& one) {
        return model::is_instance_request(*user.job, *user.group, one.second);
      });
    });
  const auto& volume = load.move.volumes.front();
  const auto job = view.job({volume.ns, volume.created_by});
  return job && std::ranges::any_of(job->groups, [&](const model::TaskGroup& group) {
           return std::ranges::any_of(group.volumes, [&](const auto& one) {
             return model::is_instance_request(*job, group, one.second) &&
                    volume.name.starts_with(one.second.source + "[");
           });
         });
}

NodeMoves plan_moves_off(const model::StateView& view, const NodeId& node, Rng& rng, bool for_plain_drain) {
  NodeMoves out;
  bool any = false;
  model::each_dynamic_host_volume(
      view, [&](const DynamicHostVolume& volume, const auto&) { any = any || volume.node == node; });
  auto source = view.node(node);
  if (!any || !source) return out;
  MovePlanner planner(view, std::move(source), rng);
  std::set<std::string> planned;
  for (const auto& [name, volume] : planner.volumes()) {
    const bool has_data =
        !volume.host_path.empty() && volume.state != model::DynamicHostVolumeState::deleting;
    if (!has_data || !volume.move.empty() || planned.contains(volume.id)) continue;
    const auto load = planner.load_of(volume);
    const auto* standby = for_plain_drain ? model::standby_of(view, volume) : nullptr;
    if (for_plain_drain && !is_of_instances(load, view) &&
        (standby == nullptr || !hands_over(*standby, view)))
      continue;
    const bool of_node = !load.users.empty() && std::ranges::all_of(load.users, [](const VolumeUser& user) {
      return user.job->everywhere(*user.group);
    });
    auto move = planner.plan(load, {});
    for (const auto& one : load.move.volumes) {
      planned.insert(one.id);
      if (!move.ok()) out.stuck[one.id] = move.error().detail;
    }
    if (move.ok())
      out.moves.push_back(std::move(*move));
    else if (!of_node)
      out.blocking.push_back(load.move.label() + ": " + move.error().detail);
  }
  return out;
}

}  // namespace

Result<VolumeMove> plan_volume_move(const model::StateView& view, const DynamicHostVolume& volume,
                                    const NodeId& target, Rng& rng) {
  auto source = view.node(volume.node);
  if (!source) return unmovable("its node " + volume.node.text + " no longer exists");
  if (target == source->id) return unmovable("it is on node " + source->name + " already");
  MovePlanner planner(view, std::move(source), rng);
  return planner.plan(planner.load_of(volume), target);
}

NodeMoves plan_node_moves(const model::StateView& view, const NodeId& node, Rng& rng) {
  return plan_moves_off(view, node, rng, false);
}

bool hands_over(const model::VolumeStandby& standby, const model::StateView& view) {
  return standby.policy.failover && !standby.is_fenced() && model::is_usable(view, standby) &&
         model::is_awaited(view, standby);
}

NodeMoves plan_drain_moves(const model::StateView& view, const NodeId& node, Rng& rng) {
  return plan_moves_off(view, node, rng, true);
}

std::vector<std::vector<DynamicHostVolume>> replaceable_volumes(
    const model::StateView& view, const NodeId& node,
    const std::function<bool(const DynamicHostVolume&)>& dispensable, Rng& rng) {
  std::vector<std::vector<DynamicHostVolume>> out;
  bool any = false;
  view.each<DynamicHostVolume>(
      [&](const DynamicHostVolume& volume) { any = any || (volume.node == node && dispensable(volume)); });
  auto source = view.node(node);
  if (!any || !source) return out;
  MovePlanner planner(view, std::move(source), rng);
  std::set<std::string> seen;
  for (const auto& [name, volume] : planner.volumes()) {
    if (seen.contains(volume.id)) continue;
    const auto load = planner.load_of(volume);
    for (const auto& one : load.move.volumes) seen.insert(one.id);
    const bool wanted = std::ranges::any_of(load.users, [](const VolumeUser& user) {
      return !user.job->stop && user.group->count.value_or(1) > 0;
    });
    if (wanted && is_of_instances(load, view) && std::ranges::all_of(load.move.volumes, dispensable) &&
        planner.choose(load, {}).ok())
      out.push_back(load.move.volumes);
  }
  return out;
}

StandbyPlan plan_standby(const model::StateView& view, std::vector<DynamicHostVolume> volumes,
                         const NodeId& present, Rng& rng, std::span<const model::VolumeStandby> earlier) {
  const auto source = view.node(volumes.at(0).node);
  MovePlanner planner(view, source, rng);
  for (const auto& standby : earlier) planner.reserve_for(standby);
  const auto load = planner.load_of(std::move(volumes));
  StandbyPlan out{.volumes = load.move.volumes, .obstacle = load.refusal};
  for (const auto& volume : out.volumes)
    if (out.obstacle.empty()) out.obstacle = model::unfit_for_standby(volume);
  if (const auto why = model::unfit_for_standby(*source); !why.empty())
    out.obstacle = "node " + source->name + " has " + why;
  out.possible = out.obstacle.empty();
  if (!out.possible) return out;
  auto chosen = planner.choose(load, present);
  if (!chosen.ok()) out.obstacle = chosen.error().detail;
  if (!chosen.ok() && !present.empty()) chosen = planner.choose(load, {});
  if (chosen.ok()) out.node = (*chosen)->id;
  return out;
}

Status check_move_fits(const model::StateView& view, const VolumeMove& move, Rng& rng) {
  auto source = view.node(move.source);
  if (!source) return unmovable("the node " + move.source_name + " no longer exists");
  MovePlanner planner(view, std::move(source), rng, move.id);
  MoveLoad whole{move, {}, {}};
  for (const auto& volume : move.volumes) {
    auto load = planner.load_of(volume);
    if (!load.refusal.empty()) return unmovable(load.refusal);
    for (const auto& one : load.move.volumes)
      if (!move.has_volume(one.id)) return unmovable("a job now uses it together with " + quoted(one.name));
    whole.users.insert(whole.users.end(), load.users.begin(), load.users.end());
  }
  TRY(planner.choose(whole, move.target));
  return ok_status();
}

}  // namespace core::server
