// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/names.h"

#include <algorithm>
#include <utility>

#include "core/base/assert.h"
#include "core/base/limits/cluster_names.h"

namespace core::client::names {
namespace {

constexpr Duration kLinkPatience = 60s, kNamesPatience = 3s;
constexpr Duration kDrainLooksApart = 250ms;
constexpr Duration kRefusalLooksApart = 1s, kRefusalStays = 10min, kRefusalsReplacedApart = 3s;
constexpr Duration kDepartedStay = 15s;  // longer than the kernel keeps a refusal
// The work for a change grows with the catalogue, so the pauses between changes do too.
constexpr Duration kFetchesApart = 10ms, kSavesApart = 200ms, kPausePerEntry = 5us;
constexpr int kSaveFactor = 50;
constexpr int kLooksBeforeRepeat = 10;
const Error kAllocEnded{Errc::unavailable, "the allocation has ended"};

bool declares_ports(const model::Allocation& alloc) {
  const auto& network = *model::cluster_network_of(alloc);
  return !network.reserved_ports.empty() || !network.dynamic_ports.empty();
}

std::vector<std::pair<model::TaskStatus, std::uint64_t>> runs_of(const model::TaskStates& tasks) {
  std::vector<std::pair<model::TaskStatus, std::uint64_t>> out;
  for (const auto& [name, task] : tasks) out.emplace_back(task.state, task.restarts);
  return out;
}

bool is_running(const model::TaskStates& tasks) {
  return std::ranges::any_of(tasks,
                             [](const auto& one) { return one.second.state == model::TaskStatus::running; });
}

}  // namespace

Names::Names(const Saved& saved) : node_ports_(saved.sockets) {
  catalogue_.apply(saved.catalogue);
  const auto range = model::Ipv4Range::parse(saved.range), subnet = model::Ipv4Range::parse(saved.subnet);
  if (range && subnet) site_ = {*range, model::service_range(*range), *subnet, saved.device};
}

bool Names::needs_tasks(const model::Allocation& alloc) {
  return model::cluster_network_of(alloc) != nullptr || ListenerWatch::concerns(alloc);
}

Saved Names::saved() const {
  if (!site_) return {};
  return {site_->range.text(), site_->subnet.text(), site_->device, catalogue_.whole(),
          node_ports_.sockets()};
}

const model::Allocation* Names::asker(model::Ipv4 address) const {
  for (const auto& [id, group] : local_)
    if (group.as.member.address == address) return group.alloc.get();
  return nullptr;
}

Names::Output Names::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  if (!begun_) return {};
  if (std::exchange(stale_, false)) publish();
  give_up_strays();
  for (auto& [id, group] : groups_)
    if (group.asks || group.joins) answer(group);
  follow();
  return std::exchange(out_, {});
}

std::optional<Instant> Names::next_deadline() const {
  if (!begun_) return std::nullopt;
  auto next =
      earlier(earlier(save_at_, drains_.next()), earlier(listeners_.next_look(), routed_.next_look()));
  if (rules_) next = earlier(next, node_ports_.next_look());
  if (!groups_.empty() && !fetching_) next = earlier(next, fetch_at_);
  if (!local_.empty() && !reading_) next = earlier(next, read_at_);
  for (const auto& [id, group] : groups_)
    if ((group.asks && !awaits_servers(group)) || group.joins) next = earlier(next, group.patience);
  return next;
}

void Names::on(const Woke&) {
  if (std::exchange(begun_, true)) return;
  std::erase_if(groups_, [](const auto& one) { return !one.second.seen.alloc; });
  if (groups_.empty()) catalogue_ = {};  // the machine may have joined another cluster
  stale_ = true;
}

void Names::on(const LinkChanged& in) {
  for (auto& [id, group] : groups_)
    if (awaits_servers(group)) group.patience = now_.at + kLinkPatience;
  link_ = in.link;
  if (link_.has_subnet) site_ = {link_.range, link_.services, link_.subnet, link_.device, link_.port};
  if (!link_.has_subnet && site_) site_->port = 0;
  stale_ = true;
}

// After a restore, a node may get another subnet than it had.
void Names::give_up_strays() {
  for (auto& [id, group] : groups_)
    if (link_.ready() && group.address != 0 && is_running(group.seen.tasks) &&
        !link_.subnet.contains(group.address) && !std::exchange(group.given_up, true))
      out_.unhealthy.push_back({{id, ""}, "the node has another subnet of the cluster network now", true});
}

void Names::on(const DnsOpened& in) {
  dns_port_ = in.port;
  stale_ = true;
}

void Names::on(const NodeResolver& in) { stale_ |= std::exchange(node_resolver_, in.address) != in.address; }

void Names::on(const ListenersRead& in) {
  for (auto& change : listeners_.judge(in.id, in.listeners, now_.at))
    out_.conditions.push_back(std::move(change));
}

void Names::on(const NodeSocketsRead& in) {
  if (!node_ports_.take(in.sockets, now_.at)) return;
  stale_ = true;
  changed();
}

void Names::on(const Seen& in) {
  routed_.see(in.id, in.stopping ? in.alloc : nullptr, now_.at);
  listeners_.see(in.id, in.stopping ? nullptr : in.alloc, in.tasks, now_.at);
  stale_ |=
      node_ports_.see(in.id, in.alloc ? node_ports_of(*in.alloc) : std::vector<NodePorts::Place>(), now_.at);
  if (!in.alloc || model::cluster_network_of(*in.alloc) == nullptr) return end(in.id);
  auto& group = groups_[in.id];
  // A container that has just started has a hosts file of its own, which may have missed a change.
  if (group.address != 0 && runs_of(group.seen.tasks) != runs_of(in.tasks)) {
    group.given_up = false;
    group.hosts.reset();
    stale_ = true;
  }
  if (const auto* presence = model::presence_in(in.tasks); presence != nullptr && !group.seen.alloc)
    for (const auto& refusal : presence->refusals) group.refusals.emplace_back(refusal, now_.at);
  stale_ |= group.address != 0 && group.seen.alloc && group.seen.alloc->job != in.alloc->job;
  group.seen = in;
  look_at(in.id, group);
}

void Names::end(const AllocId& id) {
  const auto gone = groups_.extract(id);
  if (!gone) return;
  for (const auto& ticket : {gone.mapped().asks, gone.mapped().joins})
    if (ticket) out_.answers.push_back({*ticket, kAllocEnded});
  drains_.erase(id);
  if (auto local = local_.extract(id)) {
    departed_[gone.mapped().address] = {std::move(local.mapped().as.member), now_.at};
    stale_ = true;
  }
}

void Names::on(const Found& in) {
  auto& group = groups_[in.id];
  group.address = in.address;
  look_at(in.id, group);
}

void Names::on(const Ask& in) {
  const auto found = groups_.find(in.id);
  if (found == groups_.end()) return out_.answers.push_back({in.ticket, kAllocEnded});
  found->second.asks = in.ticket;
  found->second.patience = now_.at + kLinkPatience;
  if (awaits_servers(found->second))
    out_.remarks.push_back({{in.id, ""}, "Waiting", "Waiting for the cluster network: " + link_.why});
}

// Without servers the group could not be rescheduled, so it waits for them without a timeout.
bool Names::awaits_servers(const Group& group) const {
  return group.asks && group.address == 0 && !group.seen.stopping &&
         link_.state == mesh::Link::State::unknown;
}

// A group that was running before the agent restarted does not wait for its names.
void Names::on(const Joined& in) {
  const auto found = groups_.find(in.id);
  if (found == groups_.end()) return out_.answers.push_back({in.ticket, kAllocEnded});
  auto& group = found->second;
  group.joins = in.ticket;
  group.patience = now_.at + (std::exchange(group.address, in.address) == in.address ? 0s : kNamesPatience);
  group.hosts.reset();
  stale_ = true;
  look_at(in.id, group);
  changed();
}

void Names::look_at(const AllocId& id, Group& group) {
  if (!group.seen.alloc || group.address == 0) return;
  auto member = model::member_of(*group.seen.alloc, group.seen.tasks, group.seen.stopping);
  member.address = group.address;
  auto& local = local_[id];
  local.alloc = group.seen.alloc;
  if (local.as.member != member) {
    local.as = Catalogue::Member::of(std::move(member));
    stale_ = true;
  }
  // After a restore of the servers, an allocation that has drained may run again.
  if (!group.seen.stopping && std::exchange(group.drain, Drain::not_asked) != Drain::not_asked)
    drains_.erase(id);
  if (group.seen.stopping && group.drain == Drain::not_asked) {
    group.drain = Drain::waiting;
    group.drain_began = now_.at;
    drains_.set(id, now_.at);
  }
  NetworkReported report{id, model::ipv4_text(group.address), {}, group.drain == Drain::done};
  for (const auto& [refusal, last] : group.refusals) report.refusals.push_back(refusal);
  if (std::exchange(group.reported, report) != report) out_.reports.push_back(std::move(report));
}

// Programs such as nginx exit if a name does not resolve when they start.
bool Names::knows_names(const Group& group) const {
  ASSERT(group.seen.alloc);
  const auto& alloc = *group.seen.alloc;
  const auto& addresses = catalogue_.addresses();
  return catalogue_.members().contains(alloc.id) &&
         std::ranges::all_of(model::name_keys(*alloc.job),
                             [&](const std::string& key) { return addresses.contains(key); });
}

void Names::answer(Group& group) {
  const bool late = now_.at >= group.patience || group.seen.stopping;
  if (group.joins && (late || !group.seen.alloc || knows_names(group)))
    out_.answers.push_back({*std::exchange(group.joins, std::nullopt), link_});
  if (!group.asks || awaits_servers(group)) return;
  if (link_.ready() || group.address != 0)
    out_.answers.push_back({*std::exchange(group.asks, std::nullopt), link_});
  else if (late || link_.state != mesh::Link::State::waiting)
    out_.answers.push_back({*std::exchange(group.asks, std::nullopt),
                            Error{Errc::unavailable, "cannot join the cluster network: " + link_.why}});
}

void Names::on(const Fetched& in) {
  fetching_ = false;
  if (!in.update.ok()) {
    fetch_at_ = now_.at + retry_.next();
    return;
  }
  retry_.reset();
  fetch_at_ = now_.at;
  std::erase_if(departed_, [&](const auto& one) { return now_.at - one.second.second > kDepartedStay; });
  for (const auto& id : in.update->ended)
    if (const auto known = catalogue_.members().find(id); known != catalogue_.members().end())
      departed_[known->second.member.address] = {known->second.member, now_.at};
  if (!catalogue_.apply(*in.update)) return;
  fetch_at_ += kFetchesApart + kPausePerEntry * static_cast<std::int64_t>(catalogue_.size());
  stale_ = true;
  changed();
}

void Names::repeat_addresses() {
  for (auto& [id, group] : groups_) {
    const auto known = catalogue_.members().find(id);
    const bool unheard = group.reported && known != catalogue_.members().end() &&
                         known->second.member.address != group.address && link_.ready() &&
                         link_.subnet.contains(group.address);
    group.looks_unheard = unheard ? group.looks_unheard + 1 : 0;
    if (unheard && group.looks_unheard % kLooksBeforeRepeat == 0)
      out_.reports.emplace_back(*group.reported).again = true;
  }
}

void Names::changed() {
  if (!save_at_)
    save_at_ =
        now_.at + kSavesApart + kSaveFactor * kPausePerEntry * static_cast<std::int64_t>(catalogue_.size());
}

// A full list takes a new entry only now and then, so a port scan does not fill the log.
void Names::on(const RefusalsRead& in) {
  reading_ = false;
  read_at_ = now_.at + kRefusalLooksApart;
  repeat_addresses();
  if (!site_) return;
  std::set<AllocId> touched;
  for (auto& [id, group] : groups_)
    if (std::erase_if(group.refusals,
                      [&](const auto& one) { return now_.at - one.second >= kRefusalStays; }) > 0)
      touched.insert(id);
  for (auto& one : explain(in.refused, catalogue_, local_, departed_, *site_)) {
    auto& group = groups_.at(one.alloc);
    auto& all = group.refusals;
    const auto known = std::ranges::find_if(all, [&](const auto& old) { return old.first.text == one.text; });
    if (known != all.end()) {
      known->second = now_.at;
      continue;
    }
    if (all.size() >= limits::kRefusalsKeptMax) {
      const auto stalest =
          std::ranges::min_element(all, [](const auto& a, const auto& b) { return a.second < b.second; });
      if (now_.at < group.replace_at || now_.at - stalest->second < 2 * kRefusalLooksApart) continue;
      group.replace_at = now_.at + kRefusalsReplacedApart;
      all.erase(stalest);
    }
    all.emplace_back(model::Refusal{now_.wall, std::move(one.text), std::move(one.from)}, now_.at);
    touched.insert(one.alloc);
  }
  for (const auto& id : touched) look_at(id, groups_.at(id));
}

// Other nodes and proxies need a moment to stop sending new requests. If the connections cannot be read, the
// allocation waits until its limit.
void Names::on(const UseRead& in) {
  if (routed_.is_drained(in.id, in.use.ok() && in.use->busy, now_.at))
    out_.reports.push_back({in.id, "", {}, true});
  const auto found = groups_.find(in.id);
  if (found == groups_.end() || found->second.drain != Drain::reading || !in.use.ok()) return;
  ASSERT(found->second.seen.alloc);  // only look_at() begins a drain
  auto& group = found->second;
  const bool serves = in.use->listens || declares_ports(*group.seen.alloc);
  const auto earliest = serves ? group.drain_began + limits::kDrainMin : now_.at;
  group.drain = in.use->busy || now_.at < earliest ? Drain::waiting : Drain::done;
  if (group.drain == Drain::waiting) drains_.set(in.id, std::max(earliest, now_.at + kDrainLooksApart));
  look_at(in.id, group);
}

// A node without tunnels and without groups needs no rules.
void Names::publish() {
  std::shared_ptr<firewall::ClusterRules> rules;
  if (!local_.empty() || (site_ && site_->port != 0)) {
    rules = std::make_shared<firewall::ClusterRules>(
        firewall::ClusterRules{site_ ? *site_ : site_around(local_), dns_port_});
    rules->node_resolver = node_resolver_;
    add_members(catalogue_, local_, link_.silent, *rules);
    close_nodes(link_.node_addresses, *rules);
    rules->open_ports = node_ports_.open();
  }
  if (rules && rules_ ? *rules != *rules_ : rules != rules_) out_.rules = rules_ = rules;
  for (const auto& [id, local] : local_) {
    auto lines = hosts_lines(catalogue_, *local.alloc);
    if (std::exchange(groups_.at(id).hosts, lines) != lines) out_.hosts[id] = std::move(lines);
  }
}

void Names::follow() {
  if (!groups_.empty() && !fetching_ && now_.at >= fetch_at_) {
    fetching_ = true;
    out_.fetch = catalogue_.place();
  }
  if (!local_.empty() && !reading_ && now_.at >= read_at_) out_.read_refusals = reading_ = true;
  if (save_at_ && now_.at >= *save_at_) {
    save_at_.reset();
    out_.save = true;
  }
  if (rules_) out_.read_node_sockets = node_ports_.look_if_due(now_.at);
  out_.read_listeners = listeners_.take_due(now_.at);
  out_.read_use = routed_.take_due(now_.at);
  for (const auto& id : drains_.take_due(now_.at)) {
    groups_.at(id).drain = Drain::reading;
    out_.read_use.push_back(id);
  }
}

}  // namespace core::client::names
