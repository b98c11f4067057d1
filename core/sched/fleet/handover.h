// SPDX-License-Identifier: MPL-2.0
// The room of a job's stopping allocations while a plan is made. It counts as used, except during the search
// for a replacement in the same slot (model/stopping.h): lend() frees it for that search, and take_back()
// ends it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/model/cluster/stopping.h"
#include "core/sched/fleet/occupancy.h"

namespace core::sched {

class Handover {
 public:
  // `occupancy` must outlive this.
  explicit Handover(Occupancy& occupancy) : occupancy_(occupancy) {}

  // The allocation is stopping, or the plan stops it. It must outlive this.
  void add(HostIndex host, const model::Allocation& alloc);
  // The plan does not stop it after all.
  void remove(HostIndex host, const model::Allocation& alloc);
  bool offers(const model::Slot& slot) const { return stopping_.contains(slot); }

  struct Loan {
    model::Slot slot;
    std::map<HostIndex, model::Amount> amounts;
  };
  // Frees the slot's room on all hosts, or on `only`.
  Loan lend(model::Slot slot, std::optional<HostIndex> only);
  // `chosen`: where the replacement was placed, which has taken `taken` of room there. The slot then needs
  // the larger of the two amounts, and is not lent there again.
  void take_back(const Loan& loan, std::optional<HostIndex> chosen, const model::Amount& taken);

 private:
  Occupancy& occupancy_;
  std::map<model::Slot, std::map<HostIndex, std::vector<const model::Allocation*>>> stopping_;
};

}  // namespace core::sched
