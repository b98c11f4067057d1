// SPDX-License-Identifier: MPL-2.0
// The spread blocks of a group and its job as one score: a boost for nodes whose property value has
// fewer of the group's allocations than it should.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/model/job/job.h"
#include "core/sched/fleet/peers.h"

namespace core::sched {

class Spreads {
 public:
  // Starts tracking the properties it needs in `peers`, which must outlive it.
  Spreads(Peers& peers, const model::Job& job, Peers::GroupIndex group);
  bool empty() const { return blocks_.empty(); }
  // Computes the boosts again. To be called once before the hosts are scored for a placement.
  void refresh();
  // Zero when spread does not matter here.
  double score(HostIndex host) const { return empty() ? 0 : by_cell_[cell_of_[host]]; }

 private:
  struct Block {
    Peers::Property property;
    double weight;                          // its share of all weights
    std::map<std::string, double> desired;  // by value; empty: spread evenly
  };
  void add(const model::Spread& spread, Peers::GroupIndex group, std::int64_t count, double weight);
  void divide(const PropertyCounts& property);
  double targeted(const Block& block, const std::string& value, std::int64_t used) const;

  Peers& peers_;
  std::vector<Block> blocks_;
  // A cell is all hosts that have the same values for all blocks, and so the same score.
  std::vector<std::uint32_t> cell_of_;  // by host
  std::vector<HostIndex> examples_;     // by cell
  std::vector<double> by_cell_;         // as of the last refresh()
};

}  // namespace core::sched
