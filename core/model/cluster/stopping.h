// SPDX-License-Identifier: MPL-2.0
// Allocations between the servers' order to stop and their client's report of the end. Their tasks may still
// run, so they keep their resources. Only a replacement, which waits for their end, is given these earlier.
#pragma once

#include <string>
#include <vector>

#include "core/model/alloc/alloc.h"

namespace core::model {

inline bool is_stopping(const Allocation& alloc) {
  return alloc.server_terminal() && !alloc.client_terminal();
}

// The place of one instance of a group. Allocations in the same slot of a node replace each other, so they
// never run together and can share resources. Canaries run beside the allocation of their name and have slots
// of their own, except those of system jobs.
struct Slot {
  std::string ns, name;
  bool canary = false;
  AllocId evicted;  // a preempted allocation shares with nobody: its resources are given away already
  friend auto operator<=>(const Slot&, const Slot&) = default;
};
Slot slot_of(const Job& job, const std::string& name, bool canary);
Slot slot_of(const Allocation& alloc);

// An allocation that has not ended, or a placement, as far as the use of its node is concerned.
struct Occupant {
  Slot slot;
  Amount amount;
  bool stopping = false;
  bool pending = false;  // it does not run yet, and waits for those in its slot that are stopping
};
Occupant occupant_of(const Allocation& alloc);

// The larger of the two in each dimension.
Amount larger(const Amount& a, const Amount& b);
// The resources that the occupants of one node need together.
Amount occupied(const std::vector<Occupant>& occupants);
// The same for the allocations of a node; those that have ended are left out.
Amount occupied(const std::vector<AllocPtr>& allocs);

// visit(address, port)
template <class Visit>
void each_held_port(const Allocation& alloc, Visit visit) {
  const auto of = [&](const Resources& resources) {
    for (const auto& network : resources.networks)
      for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const auto& port : *ports)
          if (port.value > 0) visit(network.ip, port);
  };
  of(*alloc.shared);
  for (const auto& [task, resources] : *alloc.task_resources) of(resources);
}

// Names a resource that both allocations hold on their node and that only one can use at a time, such as
// "port 5432". Empty if there is no such port, core, device or volume.
std::string contested(const Allocation& one, const Allocation& other);
// Like contested(), but only for single-writer volumes.
std::string contested_volume(const Allocation& one, const Allocation& other);
// Names a volume of `user` that `writer` may write to, whatever its access mode. Empty if there is none.
std::string volume_written_by(const Allocation& writer, const Allocation& user);

// Whether the request for a volume excludes other writers.
bool is_single_writer(const Volume& request);
bool has_single_writer_volume(const Allocation& alloc);

}  // namespace core::model
