// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/handover.h"

namespace core::sched {

void Handover::add(HostIndex host, const model::Allocation& alloc) {
  stopping_[model::slot_of(alloc)][host].push_back(&alloc);
}

void Handover::remove(HostIndex host, const model::Allocation& alloc) {
  const auto slot = stopping_.find(model::slot_of(alloc));
  auto& there = slot->second[host];
  std::erase(there, &alloc);
  if (there.empty()) slot->second.erase(host);
  if (slot->second.empty()) stopping_.erase(slot);
}

Handover::Loan Handover::lend(model::Slot slot, std::optional<HostIndex> only) {
  Loan loan{.slot = std::move(slot), .amounts = {}};
  const auto found = stopping_.find(loan.slot);
  if (found == stopping_.end()) return loan;
  const auto& hosts = found->second;
  const auto [first, last] = only ? hosts.equal_range(*only) : std::pair(hosts.begin(), hosts.end());
  for (auto at = first; at != last; ++at) {
    std::vector<model::Occupant> occupants;
    for (const auto* alloc : at->second) occupants.emplace_back(model::occupant_of(*alloc)).stopping = true;
    occupancy_.release(at->first, at->second, loan.amounts[at->first] = model::occupied(occupants));
  }
  return loan;
}

void Handover::take_back(const Loan& loan, std::optional<HostIndex> chosen, const model::Amount& taken) {
  if (loan.amounts.empty()) return;
  auto& hosts = stopping_.at(loan.slot);
  for (auto [host, amount] : loan.amounts) {
    if (host == chosen) (amount = model::larger(amount, taken)) -= taken;
    occupancy_.restore(host, hosts.at(host), amount);
  }
  if (chosen) hosts.erase(*chosen);
}

}  // namespace core::sched
