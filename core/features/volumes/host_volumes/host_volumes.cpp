// SPDX-License-Identifier: MPL-2.0
// Dynamic host volumes: chooses their nodes, and processes the reports of the nodes.
#include <algorithm>
#include <map>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/model/standby_blocks.h"
#include "core/features/volumes/snapshots/commands.h"
#include "core/model/settings/node_pool.h"
#include "core/model/stored_record.h"
#include "core/model/volume/own_volumes.h"
#include "core/procedures/locks.h"
#include "core/sched/feasible/volume_homes.h"
#include "core/sched/rules/constraint.h"
#include "core/server/commands/commands.h"

namespace core::server {
namespace {

using model::DynamicHostVolume;
using model::DynamicHostVolumeState;
using model::HostVolumesChanged;

// `replaces`: modify index of the record with the old contents; 0: the volume is new.
Prepared write_volume(DynamicHostVolume volume, Index replaces = {}) {
  HostVolumesChanged event;
  event.volume = std::move(volume);
  event.replaces = replaces;
  return Write{std::move(event), Answer{}};
}

Result<model::RecordPtr> known_dynamic_host_volume(const DynamicHostVolume& wanted, const Setting& s) {
  auto record = s.view.record(model::dynamic_host_volume_key(wanted.ns, wanted.id));
  if (!record) return Error{Errc::not_found, "no such volume: " + wanted.id};
  return record;
}

Status check_namespace(const DynamicHostVolume& volume, const Setting& s) {
  if (s.view.record({model::RecordKind::name_space, volume.ns})) return ok_status();
  return Error{Errc::rejected,
               "volume " + quoted(volume.name) + " is in nonexistent namespace " + quoted(volume.ns)};
}

// Why the volume cannot be made on the node; empty if it can.
std::string unfit(const DynamicHostVolume& volume, const std::vector<sched::Predicate>& rules,
                  const model::Node& node, bool has_name) {
  if (!node.takes_work()) return "not ready or not eligible";
  if (!volume.node_pool.empty() && volume.node_pool != model::kAllPools && node.node_pool != volume.node_pool)
    return "not in node pool " + quoted(volume.node_pool);
  if (!node.attributes.find("plugins.host_volume." + volume.plugin_id + ".version"))
    return "without the plugin " + quoted(volume.plugin_id);
  if (const auto why = volume.snapshots ? model::unfit_for_snapshots(node) : ""; !why.empty())
    return "with " + why;
  if (const auto why = volume.standby ? model::unfit_for_standby(node) : ""; !why.empty())
    return "with " + why;
  for (const auto& rule : rules)
    if (!rule.holds(node)) return "not meeting " + rule.reason();
  if (has_name || node.host_volumes.contains(volume.name)) return "with a host volume of that name";
  const auto free =
      parse_integer<std::int64_t>(node.attributes.find("unique.storage.bytesfree").value_or(""));
  if (volume.is_mkdir() && free && volume.capacity_min > *free) return "with too little free disk";
  return {};
}

// The volumes of a node, also those that are not ready.
struct NodeLoad {
  std::size_t volumes = 0;
  bool has_name = false;
};
std::map<NodeId, NodeLoad> volumes_by_node(const std::string& name, const Setting& s) {
  std::map<NodeId, NodeLoad> out;
  model::each_dynamic_host_volume(s.view, [&](const DynamicHostVolume& volume, const auto&) {
    auto& load = out[volume.node];
    ++load.volumes;
    load.has_name = load.has_name || volume.name == name;
    if (volume.name != name || volume.move.empty()) return;
    if (const auto move = model::find_volume_move(s.view, volume.ns, volume.move))
      out[move->target].has_name = true;
  });
  return out;
}

// A node that fits, if possible suits the jobs that ask for the volume, and has the fewest volumes. Chosen at
// random, so that volumes of one name that are made at the same time rarely meet on a node.
Result<model::NodePtr> choose_node(const DynamicHostVolume& volume, Setting& s) {
  std::vector<sched::Predicate> rules;
  for (const auto& constraint : volume.constraints) rules.emplace_back(constraint);
  auto loads = volumes_by_node(volume.name, s);
  std::map<std::string, std::size_t> reasons;
  std::vector<model::NodePtr> best;
  const auto useless = sched::nodes_unfit_for_users(s.view, volume.ns, volume.name);
  std::pair<bool, std::size_t> least;
  s.view.each_node([&](const model::NodePtr& node) {
    if (!volume.node.empty() && node->id != volume.node) return;
    const auto [volumes, has_name] = loads[node->id];
    if (auto why = unfit(volume, rules, *node, has_name); !why.empty()) {
      ++reasons[std::move(why)];
      return;
    }
    const std::pair rank(useless.contains(node->id), volumes);
    if (best.empty() || rank < least) best.clear(), least = rank;
    if (rank == least) best.push_back(node);
  });
  if (!best.empty()) return best[s.rng.below(best.size())];
  std::string why;
  for (const auto& [reason, nodes] : reasons)
    why += (why.empty() ? ": " : ", ") + std::to_string(nodes) + " " + reason;
  if (why.empty()) why = volume.node.empty() ? ": there are no nodes" : ": no node " + volume.node.text;
  return Error{Errc::rejected, "no node is eligible for the volume " + quoted(volume.name) + why};
}

void set_default_capability(DynamicHostVolume& volume) {
  if (volume.capabilities.empty())
    volume.capabilities = {{std::string(model::kHostAccessModes[1]), std::string(model::kFileSystem)}};
  for (auto& capability : volume.capabilities)
    if (capability.attachment_mode.empty()) capability.attachment_mode = model::kFileSystem;
}

std::string twin_warning(const DynamicHostVolume& twin, const Setting& s) {
  const auto node = s.view.node(twin.node);
  return "a host volume " + quoted(twin.name) + " already exists on node " +
         (node ? node->name : twin.node.text) + " (ID " + twin.id +
         "). The new one is a second volume of that name, and is empty; a job that has data in the first "
         "does not "
         "start on it. To change a volume, give its ID; to move it, use `nomad volume move`";
}

Result<Prepared> create(DynamicHostVolume volume, Setting& s) {
  set_default_capability(volume);
  // Only the node may set the path, since a plugin later deletes whatever is there.
  volume.host_path.clear();
  volume.capacity = 0;
  TRY(model::validate(volume, false));
  TRY(check_namespace(volume, s));
  TRY(const auto node, choose_node(volume, s));
  volume.node = node->id;
  volume.node_pool = node->node_pool;
  const auto twins = model::volumes_named(s.view, volume.ns, volume.name);
  auto prepared = write_volume(std::move(volume));
  if (!twins.empty()) std::get<Write>(prepared).answer.warnings = {twin_warning(twins.front(), s)};
  return prepared;
}

Result<Prepared> enroll_folder(DynamicHostVolume volume, Setting& s) {
  set_default_capability(volume);
  volume.plugin_id.clear();
  TRY(model::validate(volume, true));
  TRY(check_namespace(volume, s));
  const auto node = s.view.node(volume.node);
  if (!node) return Error{Errc::rejected, "cannot register volume: no node " + volume.node.text};
  if (node->away())
    return Error{Errc::rejected, "cannot register volume: node " + node->id.text + " is down"};
  if (!volume.node_pool.empty() && volume.node_pool != node->node_pool)
    return Error{Errc::rejected, "cannot register volume: node " + node->id.text + " is in node pool " +
                                     quoted(node->node_pool)};
  if (node->host_volumes.contains(volume.name))
    return Error{Errc::conflict,
                 "node " + node->id.text + " has a host volume " + quoted(volume.name) + " already"};
  volume.node_pool = node->node_pool;
  return write_volume(std::move(volume));
}

// The volume stays where it is. Its plugin is asked to make it again, with the new capacity and parameters.
Result<Prepared> change(DynamicHostVolume wanted, Setting& s) {
  TRY(const auto record, known_dynamic_host_volume(wanted, s));
  const auto stored = model::volume_or_failed<DynamicHostVolume>(*record);
  TRY(procedures::check_unlocked(s.view, {{stored.id}}));
  if (stored.state != DynamicHostVolumeState::ready)
    return Error{Errc::rejected, "volume " + stored.id + " is " + std::string(to_word(stored.state)) +
                                     ", and cannot be changed now"};
  const auto keeps = [&](const std::string& now, const std::string& then, const char* what) -> Status {
    if (then.empty() || then == now) return ok_status();
    return Error{Errc::rejected, "cannot change the " + std::string(what) + " of volume " + stored.id +
                                     " from " + quoted(now) + " to " + quoted(then)};
  };
  TRY(keeps(stored.name, wanted.name, "name"));
  TRY(keeps(stored.plugin_id, wanted.plugin_id, "plugin"));
  TRY(keeps(stored.node.text, wanted.node.text, "node"));
  TRY(keeps(stored.node_pool, wanted.node_pool, "node pool"));
  auto next = stored;
  next.constraints = std::move(wanted.constraints);
  next.capacity_min = wanted.capacity_min;
  next.capacity_max = wanted.capacity_max;
  next.parameters = std::move(wanted.parameters);
  if (wanted.backup && !wanted.backup->by_operator && !stored.created_by.empty())
    return Error{Errc::rejected, "volume " + stored.id + " has the backup block of job " +
                                     quoted(stored.created_by.text) + ": change it there"};
  next.backup = std::move(wanted.backup);
  TRY(next.standby, model::changed_standby(stored, wanted.standby, s.view));
  TRY(next.snapshots, model::changed_snapshots(stored, wanted.snapshots, s.view));
  if (!wanted.capabilities.empty()) next.capabilities = std::move(wanted.capabilities);
  set_default_capability(next);
  TRY(model::validate(next, next.plugin_id.empty()));
  next.state = DynamicHostVolumeState::pending;
  next.failure.clear();
  next.before = {to_json(stored)};
  std::vector<std::string> warnings;
  const auto which = " of volume " + quoted(stored.name);
  if (stored.backup && !next.backup && stored.created_by.empty())
    warnings.push_back("the backups" + which + " end: the file has no backup block");
  if (stored.standby && !next.standby)
    warnings.push_back("the standby" + which + " ends: the file has no standby block");
  if (stored.snapshots && !next.snapshots)
    warnings.push_back("the snapshots" + which + " end: the file has no snapshots block");
  auto prepared = write_volume(std::move(next), record->modify_index);
  std::get<Write>(prepared).answer.warnings = std::move(warnings);
  return prepared;
}

// Whether allocations use it depends on the order of the log: the state machine checks that.
Result<Prepared> remove_made(const ChangeHostVolume& command, const Setting& s) {
  TRY(const auto record, known_dynamic_host_volume(command.volume, s));
  auto volume = model::volume_or_failed<DynamicHostVolume>(*record);
  const auto node = s.view.node(volume.node);
  const bool there = node && !node->away();
  if (!there && !command.force && volume.state != DynamicHostVolumeState::failed)
    return Error{Errc::rejected, "node " + volume.node.text + (node ? " is down" : " no longer exists") +
                                     ": with -force the volume is forgotten, and its data stays there"};
  if (!there && command.volume.purge)
    return Error{Errc::rejected, "the data cannot be purged while its node is away"};
  if (!there || volume.state == DynamicHostVolumeState::failed) {
    HostVolumesChanged event;
    event.removed.push_back(model::dynamic_host_volume_key(volume.ns, volume.id));
    return Prepared(Write{std::move(event), Answer{}});
  }
  TRY(procedures::check_unlocked(s.view, {{volume.id}}));
  volume.purge = command.volume.purge;
  volume.state = DynamicHostVolumeState::deleting;
  volume.failure.clear();
  return write_volume(std::move(volume), record->modify_index);
}

Result<Prepared> give_back(const DynamicHostVolume& wanted, const Setting& s) {
  const auto claim = model::volume_claim_key(wanted.ns, wanted.id);
  if (!s.view.record(claim)) return Error{Errc::not_found, "no such volume claim: " + wanted.id};
  HostVolumesChanged event;
  event.removed.push_back(claim);
  return Prepared(Write{std::move(event), Answer{}});
}

// The new state of a volume that its node could not make, change or delete.
DynamicHostVolume failed(DynamicHostVolume volume, const std::string& why) {
  if (volume.before.given()) {
    const auto hold = volume.hold;
    if (auto before = from_json<DynamicHostVolume>(volume.before.text); before.ok())
      volume = std::move(*before);
    volume.hold = hold;
    volume.state = DynamicHostVolumeState::ready;
  } else {
    volume.state = volume.state == DynamicHostVolumeState::deleting ? DynamicHostVolumeState::ready
                                                                    : DynamicHostVolumeState::failed;
  }
  if (volume.origin) volume.state = DynamicHostVolumeState::pending;
  volume.purge = false;
  volume.failure = why.substr(0, limits::kVolumeErrorBytesMax);
  return volume;
}

}  // namespace

model::NodeOrders orders_for(const model::StateView& view, const NodeId& node) {
  model::NodeOrders out;
  view.each_record(model::RecordKind::host_volume, [&](const model::RecordPtr& record) {
    // Every node asks after every change of a record: the volumes of others are not even copied.
    if (const auto* stored = model::contents_of<DynamicHostVolume>(*record);
        stored != nullptr && stored->node != node)
      return;
    auto volume = model::volume_or_failed<DynamicHostVolume>(*record);
    if (volume.node != node) return;
    out.stamp += volume.id + "@" + to_string(record->modify_index) + " ";
    out.volumes.push_back({std::move(volume), record->modify_index});
  });
  add_move_orders(view, node, out);
  add_copy_orders(view, node, out);
  add_standby_orders(view, node, out);
  add_snapshot_orders(view, node, out);
  out.stamp += model::backup_stamp(view, node);
  return out;
}

Result<Prepared> prepare(ChangeHostVolume&& command, Setting& s) {
  switch (command.operation) {
    case HostVolumeOperation::create:
      return create(std::move(command.volume), s);
    case HostVolumeOperation::enroll:
      return enroll_folder(std::move(command.volume), s);
    case HostVolumeOperation::change:
      return change(std::move(command.volume), s);
    case HostVolumeOperation::remove:
      return remove_made(command, s);
    case HostVolumeOperation::give_back:
      return give_back(command.volume, s);
  }
  UNREACHABLE();
}

Result<Prepared> prepare(ReportHostVolume&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  const auto record = s.view.record(model::dynamic_host_volume_key(command.ns, command.id));
  if (!record || record->modify_index != command.change) return Prepared(Answer{});
  auto volume = model::volume_or_failed<DynamicHostVolume>(*record);
  if (volume.node != node->id) return Error{Errc::denied, "volume " + command.id + " is not on this node"};
  const bool pending = volume.state == DynamicHostVolumeState::pending;
  // An operator has moved the node's volumes to another directory.
  if (volume.state == DynamicHostVolumeState::ready && volume.move.empty() && command.error.empty() &&
      std::exchange(volume.host_path, command.host_path) != command.host_path)
    return write_volume(std::move(volume), record->modify_index);
  if (!pending && volume.state != DynamicHostVolumeState::deleting) return Prepared(Answer{});
  if (!command.error.empty())
    return write_volume(failed(std::move(volume), command.error), record->modify_index);
  HostVolumesChanged event;
  if (pending) {
    volume.state = DynamicHostVolumeState::ready;
    volume.failure.clear();
    volume.before = {};
    volume.origin.reset();
    volume.host_path = std::move(command.host_path);
    volume.capacity = command.capacity;
    event.volume = std::move(volume);
    event.replaces = record->modify_index;
    if (node->takes_work()) event.evals = make_arrival_evals(*node, node->modify_index, s);
  } else {
    event.removed.push_back(model::dynamic_host_volume_key(volume.ns, volume.id));
  }
  return Prepared(Write{std::move(event), Answer{}});
}

bool names_unknown_order(const ReportHostVolume& command, const model::StateView& view) {
  const auto record = view.record(model::dynamic_host_volume_key(command.ns, command.id));
  return !record || record->modify_index < command.change;
}

}  // namespace core::server
