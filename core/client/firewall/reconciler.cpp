// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/reconciler.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace core::client::firewall {
namespace {

constexpr Duration kLookEvery = std::chrono::seconds(1);
constexpr int kSlowestRetry = 3;  // the pause after a failed round doubles this many times
// A round can fail because another program changes the firewall at the same time.
constexpr int kRoundsForWaiter = 3, kRoundsForFault = 2;

bool any_on_bridge(const std::vector<Endpoint>& endpoints) {
  return std::ranges::any_of(endpoints, &Endpoint::on_bridge);
}

bool any_needs_table(const std::vector<Endpoint>& endpoints) {
  return std::ranges::any_of(endpoints, &Endpoint::needs_table);
}

Translations lost_translations(const ClusterPart* before, const ClusterPart* now) {
  Translations out;
  if (before != nullptr && now != nullptr)
    std::ranges::set_difference(before->translations, now->translations, std::inserter(out, out.end()));
  return out;
}

bool needs_forwarding(const std::vector<Endpoint>& endpoints, Family family) {
  return std::ranges::any_of(
      endpoints, [&](const Endpoint& one) { return one.needs_table() && !one.address[family].empty(); });
}

// Whether the rules for `done` include those for `wanted`. Ours are not removed when they are not needed.
bool covers(const Passage& done, const Passage& wanted) {
  return (done.bridge || !wanted.bridge) && done.dns_address == wanted.dns_address &&
         (!wanted.cluster || done.cluster == wanted.cluster) && done.tunnel_port == wanted.tunnel_port &&
         (wanted.taken_over.empty() || done.taken_over == wanted.taken_over);
}

// `intact`: the table was as `before` says until it was replaced.
std::vector<Flows> stale_flows(const std::vector<Endpoint>& before, const std::vector<Endpoint>& now,
                               bool intact) {
  std::vector<Flows> out;
  const auto add = [&](const Endpoint& endpoint, const ByFamily<std::string>& unless_to) {
    for (const auto& port : endpoint.ports)
      if (port.protocol == "udp" && endpoint.needs_table()) out.push_back({port, unless_to});
  };
  for (const auto& one : before)
    if (std::ranges::find(now, one) == now.end()) add(one, {});
  for (const auto& one : now)
    if (!intact || std::ranges::find(before, one) == before.end()) add(one, one.address);
  return out;
}

}  // namespace

Reconciler::Output Reconciler::step(const Input& input, Now now) {
  Output out;
  std::visit([&](const auto& one) { on(one, now.at, out); }, input);
  return out;
}

std::optional<Instant> Reconciler::next_deadline() const {
  const auto* resting = std::get_if<Resting>(&state_);
  return resting != nullptr ? resting->until : std::nullopt;
}

std::optional<std::string> Reconciler::parting_script() const {
  const auto gone = [&](const Endpoint& one) {
    return std::ranges::find(endpoints_, one) == endpoints_.end();
  };
  const auto* round = std::get_if<Mending>(&state_);
  if (std::ranges::none_of(published_, gone) &&
      (round == nullptr || std::ranges::none_of(round->endpoints, gone)))
    return std::nullopt;
  return table_changes(settings_, nullptr,
                       wants_table(endpoints_, true)
                           ? table_of(settings_, with_closed(endpoints_), guarded_, cluster_)
                           : no_table(settings_));
}

// A table without endpoints stays, so that a container without ports starts without a change to it.
bool Reconciler::wants_table(const std::vector<Endpoint>& endpoints, bool exists) const {
  if (settings_.secondary && endpoints.empty() && !cluster_) return false;
  return exists || cluster_ || any_needs_table(endpoints) || guarded_.ipv4 || guarded_.ipv6;
}

bool Reconciler::remove(const std::string& id) {
  return std::erase_if(endpoints_, [&](const Endpoint& one) { return one.id == id; }) > 0;
}

void Reconciler::ask_for_round(Output& out) {
  if (std::holds_alternative<Mending>(state_)) again_ = true;
  if (!std::holds_alternative<Resting>(state_)) return;
  state_ = Looking{};
  out.action = Look{};
}

void Reconciler::on(const Found& found, Instant, Output&) {
  used_ = true;
  endpoints_.push_back(found.endpoint);
  if (found.endpoint.origin == Endpoint::Origin::inherited) inherited_.push_back(found.endpoint);
}

void Reconciler::on(const Attach& attach, Instant, Output& out) {
  // A group that ran before this agent started must go on, whatever becomes of the rules.
  const bool has_address = attach.endpoint.origin != Endpoint::Origin::closed_host;
  if (has_address && std::ranges::find(endpoints_, attach.endpoint) != endpoints_.end())
    return out.answers.push_back({attach.ticket, ok_status()});
  used_ = true;
  std::erase_if(endpoints_, [&](const Endpoint& one) {
    return one.id == attach.endpoint.id ||
           (has_address && one.needs_table() && one.address == attach.endpoint.address);
  });
  endpoints_.insert(endpoints_.begin(), attach.endpoint);
  waiters_.push_back({attach.ticket, attach.endpoint.id});
  ask_for_round(out);
}

void Reconciler::on(const Detach& detach, Instant, Output& out) {
  if (remove(detach.id)) ask_for_round(out);
}

void Reconciler::on(const ServeDns& dns, Instant, Output& out) {
  dns_address_ = dns.address;
  ask_for_round(out);
}

void Reconciler::on(const SetCluster& cluster, Instant, Output& out) {
  cluster_ = cluster.part;
  used_ = used_ || cluster_;
  ask_for_round(out);
}

void Reconciler::on(const SetClosed& closed, Instant, Output& out) {
  closed_ = closed.allocs;
  if (!endpoints_.empty()) ask_for_round(out);
}

std::vector<Endpoint> Reconciler::with_closed(std::vector<Endpoint> endpoints) const {
  for (auto& endpoint : endpoints)
    for (const auto& alloc : closed_) endpoint.closed |= endpoint.id.find(alloc) != std::string::npos;
  return endpoints;
}

void Reconciler::on(const Wake&, Instant now, Output& out) {
  const auto* resting = std::get_if<Resting>(&state_);
  if (resting != nullptr && resting->until.value_or(now) <= now) ask_for_round(out);
}

void Reconciler::on(const Looked& looked, Instant now, Output& out) {
  if (auto* round = std::get_if<Mending>(&state_)) {
    round->actions.pop_front();
    verify(*round, looked.sight);
    plan_rest(*round);
    return go_on(*round, now, out);
  }
  state_ = Mending{looked.sight.ok() ? *looked.sight : Sight{}, endpoints_, std::exchange(waiters_, {})};
  auto& round = std::get<Mending>(state_);
  if (looked.sight.ok())
    begin(round);
  else
    round.table_error = looked.sight.error();
  go_on(round, now, out);
}

// The guard is in the table before forwarding is switched on.
void Reconciler::begin(Mending& round) {
  const auto& sight = round.sight;
  for (const auto family : kFamilies)
    guarded_[family] =
        sight.guarded[family] || (!sight.forwards[family] && needs_forwarding(round.endpoints, family));
  const bool wanted = wants_table(round.endpoints, sight.table.has_value());
  round.table =
      wanted ? table_of(settings_, with_closed(round.endpoints), guarded_, cluster_) : no_table(settings_);
  const bool intact = applied_ && sight.table == applied_->seen;
  auto script = table_changes(settings_, intact ? &applied_->table : nullptr, round.table);
  if (script.empty() && intact) applied_->table = round.table;
  if (used_ && !script.empty() && (wanted || sight.table))
    round.actions = {ReplaceTable{std::move(script), round.table}, Look{}};
  else
    plan_rest(round);
}

// What is seen just after the replacement is the measure for later rounds, unless it was changed already.
void Reconciler::verify(Mending& round, const Result<Sight>& sight) {
  const bool intact = applied_ && round.sight.table == applied_->seen;
  applied_.reset();
  if (!sight.ok()) {
    round.table_error = sight.error();
    return;
  }
  round.sight = *sight;
  if ((sight->table ? sight->table->rules : 0) != round.table.rules) {
    round.table_error =
        Error{Errc::conflict, "another program changes the nftables table " + settings_.table};
    return;
  }
  if (sight->table) applied_ = {round.table, *sight->table};
  ForgetFlows stale{stale_flows(published_, round.endpoints, intact),
                    lost_translations(translated_.get(), round.table.cluster.get())};
  if (!stale.flows.empty() || !stale.translations.empty()) round.actions.emplace_back(std::move(stale));
  translated_ = round.table.cluster;
  published_ = round.endpoints;
}

// Without our table nothing is opened for the bridge, and the rules of release 0.3 stay.
void Reconciler::plan_rest(Mending& round) {
  const auto& sight = round.sight;
  Passage passage{.dns_address = dns_address_};
  if (cluster_) passage.tunnel_port = cluster_->site.port;
  if (!round.table_error) {
    if (round.table.cluster) passage.cluster = round.table.cluster->site;
    passage.bridge = any_on_bridge(round.endpoints) || !inherited_.empty();
    passage.taken_over = inherited_;
    for (const auto family : kFamilies)
      if (guarded_[family] && !sight.forwards[family] && needs_forwarding(round.endpoints, family))
        round.actions.emplace_back(StartForwarding{family});
  }
  if (auto script = nft_openings(settings_, passage, sight.chains); !script.empty())
    round.actions.emplace_back(OpenChains{std::move(script)});
  if (needs_firewalld_zone(passage, sight.chains) && trusted_at_ != sight.generation)
    round.actions.emplace_back(TrustBridge{});
  if (const auto locked = locked_firewalld(sight.chains);
      locked && passage.cluster && cluster_trusted_ != std::pair(*locked, *passage.cluster))
    round.actions.emplace_back(TrustCluster{*passage.cluster});
  const bool mended = iptables_mended_ && iptables_mended_->first == sight.iptables &&
                      covers(iptables_mended_->second, passage);
  if (!passage.empty() && !mended) round.actions.emplace_back(MendIptables{std::move(passage)});
}

void Reconciler::on(const Done& done, Instant now, Output& out) {
  auto* round = std::get_if<Mending>(&state_);
  if (round == nullptr) return;
  const auto action = std::move(round->actions.front());
  round->actions.pop_front();
  if (done.status.ok()) {
    if (std::holds_alternative<TrustBridge>(action)) trusted_at_ = round->sight.generation;
    if (const auto* trust = std::get_if<TrustCluster>(&action))
      cluster_trusted_ = {*locked_firewalld(round->sight.chains), trust->site};
    if (const auto* mend = std::get_if<MendIptables>(&action)) {
      iptables_mended_ = {round->sight.iptables, mend->passage};
      if (!mend->passage.taken_over.empty()) inherited_.clear();
    }
  } else if (std::holds_alternative<ReplaceTable>(action)) {
    round->table_error = done.status.error();
    // Another program may have changed elements, which no Look sees.
    if (round->table.cluster) applied_.reset();
    round->actions.clear();
    plan_rest(*round);
  } else if (!std::holds_alternative<ForgetFlows>(action) && !round->other_error) {  // flows also time out
    round->other_error = done.status.error();
  }
  go_on(*round, now, out);
}

void Reconciler::go_on(Mending& round, Instant now, Output& out) {
  if (round.actions.empty()) return finish(std::move(round), now, out);
  out.action = round.actions.front();
}

void Reconciler::finish(Mending round, Instant now, Output& out) {
  for (auto& waiter : round.waiters) {
    if (!round.table_error) {
      out.answers.push_back({waiter.ticket, ok_status()});
    } else if (++waiter.failures < kRoundsForWaiter) {
      waiters_.push_back(std::move(waiter));
    } else {
      const auto found = std::ranges::find(endpoints_, waiter.id, &Endpoint::id);
      const bool needs_table = found == endpoints_.end() || found->needs_table();
      if (needs_table) remove(waiter.id);
      out.answers.push_back({waiter.ticket, needs_table ? Status(*round.table_error) : ok_status()});
    }
  }
  const auto& error = round.table_error ? round.table_error : round.other_error;
  failures_ = error ? failures_ + 1 : 0;
  if (!error)
    fault_.reset();
  else if (failures_ >= kRoundsForFault)
    fault_ = Fault{fault_ ? fault_->cause : error->detail, any_needs_table(endpoints_)};
  state_ = Resting{now + kLookEvery * (1 << std::clamp(failures_ - 1, 0, kSlowestRetry))};
  if (std::exchange(again_, false) || !waiters_.empty()) ask_for_round(out);
}

}  // namespace core::client::firewall
