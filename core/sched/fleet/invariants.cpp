// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/invariants.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/base/assert.h"

namespace core::sched {
namespace {

struct Given {  // a port of a new allocation
  std::int64_t port;
  std::uint64_t version;  // of its job
  std::string_view node, ip;
  auto rest() const { return std::tie(version, node, ip); }
  bool operator==(const Given& other) const { return port == other.port && rest() == other.rest(); }
  bool operator<(const Given& other) const {
    return port != other.port ? port < other.port : rest() < other.rest();
  }
};

template <class T>
bool has_twice(std::vector<T>& values) {
  std::sort(values.begin(), values.end());
  return std::adjacent_find(values.begin(), values.end()) != values.end();
}

bool is_known(const std::vector<model::AllocPtr>& allocs, const AllocId& id) {
  const auto at =
      std::lower_bound(allocs.begin(), allocs.end(), id,
                       [](const auto& alloc, const AllocId& wanted) { return alloc->id < wanted; });
  return at != allocs.end() && (*at)->id == id;
}

}  // namespace

void check(const model::Plan& plan, const model::Job& job, const std::vector<model::AllocPtr>& allocs) {
  std::vector<std::string_view> stopped;
  for (const auto& stop : plan.stops) {
    ASSERT(is_known(allocs, stop.id));
    if (!stop.only_notes()) stopped.push_back(stop.id.text);
  }
  std::sort(stopped.begin(), stopped.end());

  std::vector<std::pair<std::uint64_t, std::string_view>> names;
  std::vector<Given> ports;
  std::vector<std::string_view> placed;
  for (const auto& placement : plan.placements) {
    ASSERT(placement.group < plan.groups.size());
    ASSERT(!placement.node_id.empty());
    placed.push_back(placement.id.text);
    for (const auto& victim : placement.preempted) ASSERT(!is_known(allocs, victim));
    if (is_known(allocs, placement.id)) {  // updated in place: keeps its name and ports
      ASSERT(!std::binary_search(stopped.begin(), stopped.end(), placement.id.text));
      continue;
    }
    // A replacement has the name of its predecessor, a canary that of the allocation beside it. System jobs
    // have each name on every node.
    const auto index = model::name_index(placement.name);
    if (placement.previous_allocation.empty() && !placement.canary && index)
      names.emplace_back(std::uint64_t{placement.group} << 32 | *index,
                         job.everywhere(plan.groups[placement.group].name)
                             ? std::string_view(placement.node_id.text)
                             : std::string_view());
    // Nodes for older versions are chosen without regard to one another; the leader compares them.
    const auto version = version_of(plan, placement);
    for (const auto& [task, networks] : placement.networks)
      for (const auto& network : networks)
        for (const auto* list : {&network.reserved_ports, &network.dynamic_ports})
          for (const auto& port : *list)
            if (port.value != 0)  // negative: for UDP only, so another may have the number for TCP
              ports.push_back({port.protocol == model::PortProtocol::udp ? -port.value : port.value, version,
                               placement.node_id.text, network.ip});
  }
  ASSERT(!has_twice(ports));
  ASSERT(!has_twice(names));
  ASSERT(!has_twice(placed));
}

void check(const Occupancy& occupancy, const Fleet& fleet) {
  for (const auto host : occupancy.changes()) {
    const auto& capacity = fleet.hosts()[host].capacity;
    ASSERT(model::over(occupancy.used(host), capacity).empty() ||
           !model::over(fleet.used(host), capacity).empty());
  }
}

}  // namespace core::sched
