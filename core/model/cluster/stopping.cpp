// SPDX-License-Identifier: MPL-2.0
#include "core/model/cluster/stopping.h"

#include <algorithm>
#include <map>

#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::model {
namespace {

const std::map<std::string, Volume>& volume_requests(const Allocation& alloc) {
  static const std::map<std::string, Volume> kNone;
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group == nullptr ? kNone : group->volumes;
}

std::string contested_port(const Allocation& one, const Allocation& other) {
  std::string out;
  each_held_port(one, [&](const std::string& ip, const Port& port) {
    each_held_port(other, [&](const std::string& other_ip, const Port& other_port) {
      if (const auto common = common_port(port, other_port); common != 0 && ip == other_ip)
        out = "port " + std::to_string(common);
    });
  });
  return out;
}

std::string contested_holding(const Held& one, const Held& other) {
  if (one.cores.meets(other.cores))
    return "cores " + one.cores.without(one.cores.without(other.cores)).text();
  for (const auto& ours : one.devices)
    for (const auto& theirs : other.devices) {
      if (ours.vendor != theirs.vendor || ours.type != theirs.type || ours.name != theirs.name) continue;
      const auto id = std::ranges::find_first_of(ours.ids, theirs.ids);
      if (id != ours.ids.end()) return "device " + *id;
    }
  return {};
}

// Names a volume of both allocations for whose two requests `conflicts` holds.
std::string common_volume(const Allocation& one, const Allocation& other,
                          bool (*conflicts)(const Volume&, const Volume&)) {
  for (const auto& [label, ours] : volume_requests(one))
    for (const auto& [other_label, theirs] : volume_requests(other)) {
      if (!conflicts(ours, theirs)) continue;
      // CSI volumes have a namespace; a node has one host volume of a name.
      if (asks_for_host(ours) != asks_for_host(theirs) || (!asks_for_host(ours) && one.ns != other.ns))
        continue;
      const auto source = volume_source_of(ours, one.name);
      if (source == volume_source_of(theirs, other.name)) return "volume " + source;
    }
  return {};
}

}  // namespace

std::vector<AllocPtr> StateView::stopping_on(const NodeId& node) const {
  auto out = allocs_on(node);
  std::erase_if(out, [](const AllocPtr& one) { return !is_stopping(*one); });
  return out;
}

std::vector<AllocPtr> StateView::stopping_named(const JobKey& job, std::string_view name) const {
  auto out = allocs_of(job);
  std::erase_if(out, [&](const AllocPtr& one) { return !is_stopping(*one) || one->name != name; });
  return out;
}

Slot slot_of(const Job& job, const std::string& name, bool canary) {
  auto group = std::string_view(name).substr(0, name.rfind('['));  // "JOB.GROUP[0]"
  group.remove_prefix(std::min(job.id.text.size() + 1, group.size()));
  return {.ns = job.ns, .name = name, .canary = canary && !job.everywhere(group), .evicted = {}};
}

Slot slot_of(const Allocation& alloc) {
  return {.ns = alloc.ns,
          .name = alloc.name,
          .canary = alloc.is_canary() && !(alloc.job && alloc.job->everywhere(alloc.task_group)),
          .evicted = alloc.preempted_by->empty() ? AllocId{} : alloc.id};
}

Occupant occupant_of(const Allocation& alloc) {
  return {.slot = slot_of(alloc),
          .amount = amount(alloc),
          .stopping = alloc.server_terminal(),
          .pending = alloc.client_status == ClientStatus::pending};
}

Amount larger(const Amount& a, const Amount& b) {
  return {std::max(a.cpu, b.cpu), std::max(a.memory_mb, b.memory_mb), std::max(a.disk_mb, b.disk_mb),
          std::max(a.cores, b.cores)};
}

// A slot needs the most of: what runs now, what is to run afterwards, and each one that may run in between.
Amount occupied(const std::vector<Occupant>& occupants) {
  struct Needs {
    Amount running, wanted, between;
  };
  std::map<Slot, Needs> shared;
  for (const auto& one : occupants)
    if (one.stopping) shared.try_emplace(one.slot);
  Amount out;
  for (const auto& one : occupants) {
    const auto slot = shared.find(one.slot);
    if (slot == shared.end()) {
      out += one.amount;
      continue;
    }
    auto& needs = slot->second;
    if (!one.stopping) needs.wanted += one.amount;
    if (one.pending)
      needs.between = larger(needs.between, one.amount);
    else
      needs.running += one.amount;
  }
  for (const auto& [slot, needs] : shared) out += larger(larger(needs.running, needs.wanted), needs.between);
  return out;
}

Amount occupied(const std::vector<AllocPtr>& allocs) {
  std::vector<Occupant> occupants;
  for (const auto& alloc : allocs)
    if (!alloc->client_terminal()) occupants.push_back(occupant_of(*alloc));
  return occupied(occupants);
}

std::string contested(const Allocation& one, const Allocation& other) {
  if (auto port = contested_port(one, other); !port.empty()) return port;
  for (const auto& [task, ours] : *one.held)
    for (const auto& [other_task, theirs] : *other.held)
      if (auto held = contested_holding(ours, theirs); !held.empty()) return held;
  return contested_volume(one, other);
}

std::string contested_volume(const Allocation& one, const Allocation& other) {
  return common_volume(one, other, [](const Volume& ours, const Volume& theirs) {
    return !ours.read_only && !theirs.read_only && (is_single_writer(ours) || is_single_writer(theirs));
  });
}

std::string volume_written_by(const Allocation& writer, const Allocation& user) {
  return common_volume(writer, user, [](const Volume& written, const Volume&) { return !written.read_only; });
}

bool is_single_writer(const Volume& request) {
  if (request.read_only) return false;
  return asks_for_host(request) ? request.access_mode == kOneWriter : !has_many_writers(request.access_mode);
}

bool has_single_writer_volume(const Allocation& alloc) {
  return std::ranges::any_of(volume_requests(alloc),
                             [](const auto& one) { return is_single_writer(one.second); });
}

}  // namespace core::model
