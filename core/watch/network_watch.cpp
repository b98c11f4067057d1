// SPDX-License-Identifier: MPL-2.0
#include "core/watch/network_watch.h"

#include <format>
#include <utility>

namespace core::watch {
namespace {

constexpr Duration kFirewallReadsApart = std::chrono::seconds(10),
                   kFirewallConfirmed = std::chrono::seconds(3);
constexpr Duration kResolverSilent = std::chrono::seconds(15), kQueriesForgotten = std::chrono::minutes(10);
constexpr std::uint64_t kUnansweredQueries = 3;

}  // namespace

bool NetworkWatch::wants_firewall(const std::set<std::int64_t>& ports, Instant now) {
  if (std::exchange(ports_, ports) != ports) closed_ = last_read_ = {};
  if (ports.empty() || now < read_at_) return false;
  read_at_ = Instant::max();
  return true;
}

// Two readings have to agree, since a firewall that is being loaded closes everything for a moment.
void NetworkWatch::on_firewall(const Closed& closed, Instant now) {
  if (std::exchange(last_read_, closed) == closed) closed_ = closed;
  read_at_ = now + (closed_ == closed ? kFirewallReadsApart : kFirewallConfirmed);
}

void NetworkWatch::on_query(bool answered, const std::string& servers, Instant now) {
  if (answered) return unanswered_.reset();
  if (!unanswered_ || now - unanswered_->last >= kQueriesForgotten)
    unanswered_ = Unanswered{now, now, servers};
  unanswered_->last = now;
  ++unanswered_->queries;
}

bool NetworkWatch::update(model::Conditions& conditions, Instant now) const {
  using model::ConditionKind;
  std::optional<model::Condition> blocked, resolver;
  if (!closed_.empty()) {
    std::string ports;
    for (const auto& [port, chain] : closed_) ports += (ports.empty() ? "" : ", ") + std::to_string(port);
    blocked = {.kind = ConditionKind::ports_blocked,
               .severe = closed_.size() == ports_.size(),
               .subject = ports,
               .detail = std::format("chain {} admits no visitor to TCP port{} {}", closed_.begin()->second,
                                     closed_.size() > 1 ? "s" : "", ports)};
  }
  if (unanswered_ && unanswered_->queries >= kUnansweredQueries &&
      unanswered_->last - unanswered_->first >= kResolverSilent &&
      now - unanswered_->last < kQueriesForgotten)
    resolver = {.kind = ConditionKind::resolver,
                .subject = unanswered_->servers,
                .detail = "the DNS queries of its tasks get no answer from " + unanswered_->servers};
  const bool changed = model::set_condition(conditions, ConditionKind::ports_blocked, std::move(blocked));
  return model::set_condition(conditions, ConditionKind::resolver, std::move(resolver)) || changed;
}

}  // namespace core::watch
