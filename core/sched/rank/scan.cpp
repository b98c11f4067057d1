// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/scan.h"

#include <algorithm>
#include <utility>

namespace core::sched {

Scan::Scan(Candidates& candidates, Around around, std::span<const HostIndex> penalty)
    : candidates_(candidates),
      around_(around),
      penalty_(penalty),
      plain_(around.distinct.empty() && around.spreads.empty() && penalty.empty()) {
  if (plain_) return;
  own_exhausted_.by_class.resize(around.fleet.roster()->node_classes().size());
  refused_by_class_.resize(around.fleet.roster()->node_classes().size());
  const auto& list = candidates.list();
  std::vector<double> own(list.size());
  const auto mean_of = [&](const Candidate& candidate) {
    auto mean = candidate.mean();
    mean.add(around.spreads.score(candidate.host));
    return mean;
  };
  for (std::size_t i = 0; i < list.size(); ++i) own[i] = mean_of(list[i]).value();
  for (const auto host : penalty)
    if (const auto i = candidates.find(host)) {
      auto mean = mean_of(list[*i]);
      mean.add(kPenaltyScore);
      own[*i] = mean.value();
    }
  if (!around.distinct.empty())
    for (std::size_t i = 0; i < list.size(); ++i)
      if (!admit(list[i])) own[i] = kOut;
  own_ = ScoreBoard(std::move(own));
}

bool Scan::admit(const Candidate& candidate) {
  const auto node_class = around_.fleet.hosts()[candidate.host].node_class;
  if (const auto refusal = around_.distinct.refuses(candidate.host)) {
    ++refused_[refusal];
    ++refused_by_class_[node_class];
    return false;
  }
  if (!candidate.will_do()) own_exhausted_.count(candidate, node_class, 1);
  return candidate.will_do();
}

bool Scan::penalised(HostIndex host) const {
  return std::find(penalty_.begin(), penalty_.end(), host) != penalty_.end();
}

Scores Scan::scores(std::size_t i) const {
  const auto host = candidates_.list()[i].host;
  auto out = candidates_.scores(host);
  if (penalised(host)) out.penalty = kPenaltyScore;
  out.spread = around_.spreads.score(host);
  return out;
}

std::optional<std::size_t> Scan::best() const { return values().best(); }

std::vector<std::size_t> Scan::ranking() const {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < values().size(); ++i)
    if (values()[i] != kOut) order.push_back(i);
  std::stable_sort(order.begin(), order.end(), [&](auto a, auto b) { return values()[a] > values()[b]; });
  return order;
}

std::optional<std::size_t> Scan::on(HostIndex host) const {
  const auto i = candidates_.find(host);
  return i && values()[*i] != kOut ? i : std::nullopt;
}

void Scan::reject(std::size_t i, const std::string& why) {
  candidates_.port_fault(i, why);
  if (plain_) return;
  const auto& rejected = candidates_.list()[i];
  own_exhausted_.count(rejected, around_.fleet.hosts()[rejected.host].node_class, 1);
  own_.set(i, kOut);
}

model::AllocMetric Scan::metrics(std::size_t kept, std::optional<std::size_t> chosen) const {
  auto out = candidates_.filtered();
  const auto& classes = around_.fleet.roster()->node_classes();
  const auto& exhausted = this->exhausted();
  for (std::size_t i = 0; i < classes.size(); ++i) {
    if (classes[i].empty()) continue;
    if (!plain_ && refused_by_class_[i] > 0) out.class_filtered[classes[i]] += refused_by_class_[i];
    if (exhausted.by_class[i] > 0) out.class_exhausted[classes[i]] += exhausted.by_class[i];
  }
  for (const auto& [refusal, count] : refused_) {
    out.nodes_filtered += count;
    out.constraint_filtered[around_.distinct.reason(refusal)] += count;
  }
  out.nodes_exhausted = exhausted.nodes;
  for (std::size_t i = 1; i < exhausted.short_of.size(); ++i)
    if (exhausted.short_of[i] > 0) out.dimension_exhausted[kDimensions[i]] = exhausted.short_of[i];
  for (const auto& [fault, count] : exhausted.port_faults)
    if (count > 0) out.dimension_exhausted[candidates_.port_fault_text(fault)] += count;
  if (!chosen) return out;

  auto shown = kept > 1 ? values().top(kept) : std::vector<std::size_t>{*chosen};
  if (std::find(shown.begin(), shown.end(), *chosen) == shown.end()) shown.back() = *chosen;
  const auto node = [&](std::size_t i) { return around_.fleet.hosts()[candidates_.list()[i].host].node->id; };
  for (const auto i : shown) out.score_meta.push_back(score_meta(node(i), scores(i)));
  out.scores = legacy_scores(node(*chosen), scores(*chosen));
  return out;
}

}  // namespace core::sched
