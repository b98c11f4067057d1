// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/spread.h"

#include <algorithm>

namespace core::sched {
namespace {

constexpr double kUnwanted = -1;
const std::string kAnyOther = "*";

// The least and the most allocations of all values that have any. Before the first placement both are 0, and
// it may go anywhere.
struct Range {
  std::int64_t least = 0, most = 0;
};
Range used_range(const std::vector<std::int64_t>& counts) {
  Range range;
  for (const auto count : counts) {
    if (count <= 0) continue;
    range.least = range.least == 0 ? count : std::min(range.least, count);
    range.most = std::max(range.most, count);
  }
  return range;
}

double even(std::int64_t current, Range range) {
  if (range.most == 0) return 0;
  if (current != range.least)
    return static_cast<double>(range.least - current) / static_cast<double>(range.least);
  if (range.least == range.most) return kUnwanted;
  return static_cast<double>(range.most - range.least) / static_cast<double>(range.least);
}

}  // namespace

Spreads::Spreads(Peers& peers, const model::Job& job, Peers::GroupIndex group) : peers_(peers) {
  const auto& wanted = job.groups[group];
  double sum = 0;
  for (const auto* list : {&job.spreads, &wanted.spreads})
    for (const auto& spread : *list) sum += static_cast<double>(spread.weight);
  for (const auto* list : {&wanted.spreads, &job.spreads})
    for (const auto& spread : *list)
      add(spread, group, wanted.count.value_or(1), sum > 0 ? static_cast<double>(spread.weight) / sum : 0);
}

void Spreads::add(const model::Spread& spread, Peers::GroupIndex group, std::int64_t count, double weight) {
  Block block{.property = peers_.track(spread.attribute, group), .weight = weight, .desired = {}};
  double sum = 0;
  for (const auto& target : spread.targets) {
    const double desired = static_cast<double>(target.percent) / 100 * static_cast<double>(count);
    block.desired[target.value] = desired;
    sum += desired;
  }
  if (sum > 0 && sum < static_cast<double>(count))
    block.desired.try_emplace(kAnyOther, static_cast<double>(count) - sum);
  divide(peers_.property(block.property));
  blocks_.push_back(std::move(block));
}

// Splits the cells by the values of one more property.
void Spreads::divide(const PropertyCounts& property) {
  std::map<std::pair<std::uint32_t, PropertyCounts::Value>, std::uint32_t> cells;
  cell_of_.resize(property.hosts());
  examples_.clear();
  for (HostIndex host = 0; host < cell_of_.size(); ++host) {
    const auto [cell, added] =
        cells.try_emplace({cell_of_[host], property.at(host)}, static_cast<std::uint32_t>(cells.size()));
    if (added) examples_.push_back(host);
    cell_of_[host] = cell->second;
  }
}

double Spreads::targeted(const Block& block, const std::string& value, std::int64_t used) const {
  auto desired = block.desired.find(value);
  if (desired == block.desired.end()) desired = block.desired.find(kAnyOther);
  if (desired == block.desired.end() || desired->second <= 0) return kUnwanted;
  return (desired->second - static_cast<double>(used)) / desired->second * block.weight;
}

void Spreads::refresh() {
  by_cell_.assign(examples_.size(), 0);
  for (const auto& block : blocks_) {
    const auto& property = peers_.property(block.property);
    const auto range = used_range(property.counts());
    const auto boost = [&](PropertyCounts::Value value) {
      if (value == PropertyCounts::kMissing) return kUnwanted;
      const auto count = property.count(value);
      if (block.desired.empty()) return even(count, range);
      return targeted(block, property.values()[static_cast<std::size_t>(value)], count + 1);
    };
    for (std::size_t cell = 0; cell < examples_.size(); ++cell)
      by_cell_[cell] += boost(property.at(examples_[cell]));
  }
}

}  // namespace core::sched
