// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/standby/replica.h"

#include <algorithm>

namespace core::client::standby {
namespace {

using model::FailoverStage;

constexpr Duration kStandbyPingInterval = 2s, kStandbyRetryDelay = 500ms, kStandbyReportInterval = 2s;
constexpr Duration kContactLostAfter = 10s, kStopStoredWithin = 4s;
// Each report is an entry of the log, and the text of an error may keep changing.
constexpr Duration kDetailReportInterval = 15s;
// After this many corrupt streams the standby asks for a full snapshot, since the incremental one may be the
// cause. That is a last resort, as a full snapshot needs twice the space.
constexpr unsigned kBadStreamsBeforeWhole = 4;
// Attempts to get the last writes of a primary that answers during its failover.
constexpr unsigned kLastPulls = 5;

std::string failover_of(const model::StandbyOrder& order) {
  return order.standby.is_fenced() ? order.standby.failover->id : "";
}

}  // namespace

Replica::Stored with_copies(const std::vector<Replica::Order>& saved, Pool& pool) {
  Replica::Stored out;
  for (const auto& order : saved) {
    const auto copy = pool.copy_of(order.standby.pairing);
    out.emplace_back(order, copy.ok() ? std::optional(*copy) : std::nullopt);
  }
  return out;
}

// Assumes that the previous run of the agent has just extended each lease by the longest time.
Replica::Replica(NodeId self, const Stored& saved, Instant now, Logger logger)
    : self_(std::move(self)), log_(std::move(logger)) {
  for (const auto& [order, copy] : saved) {
    auto& entry = entries_[order.standby.pairing] = {
        .order = order, .copy = copy, .lease_ends = now + limits::kStandbyLease, .created = now};
    entry.stopped_agent = order.standby.stopped_agent;
    if (order.standby.is_fenced()) entry.state = Fenced{};
  }
}

Replica::Output Replica::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  if (saved_ != version_ && !waits_.pending({"", Lane::save})) save();
  for (auto& [pairing, entry] : entries_) {
    if (!waits_.in_call({pairing, Lane::work})) work(entry);
    if (std::holds_alternative<Dropping>(entry.state)) continue;
    if (!waits_.pending({pairing, Lane::ping})) ping(entry);
    if (!waits_.pending({pairing, Lane::report})) report(entry);
  }
  out_.calls = outbox_.take();
  out_.may_stop = stop_by_ && (saved_ == version_ || now_.at >= *stop_by_);
  return std::exchange(out_, {});
}

bool Replica::in_contact(const Entry& entry) const {
  return entry.heard && now_.at - *entry.heard < kContactLostAfter;
}

std::string Replica::pairing_for(const model::VolumeMove& move) const {
  Members moving;
  for (const auto& volume : move.volumes) moving.push_back(model::member_for(volume));
  for (const auto& [pairing, entry] : entries_)
    if (std::holds_alternative<Following>(entry.state) && entry.order.standby.primary == move.source &&
        entry.copy && model::has_all(entry.copy->members, moving) && entry.error.empty() && in_contact(entry))
      return pairing;
  return "";
}

// Follows the orders, and drops the copies of pairings that have ended. A copy is erased if a failover has
// promoted it, or if its primary was sending copies until now: the primary then has the data, at least in its
// trash. Otherwise the copy may be the last one, and goes to the trash. It also does while a new standby has
// no copy yet.
void Replica::on(const volumes::Orders& orders) {
  std::set<std::string> ordered;
  for (const auto& order : orders->standbys) {
    if (order.standby.node != self_ || !is_uuid(order.standby.pairing)) continue;
    const Entry fresh{.order = {}, .lease_ends = now_.at + limits::kStandbyLease, .created = now_.at};
    follow(entries_.try_emplace(*ordered.insert(order.standby.pairing).first, fresh).first->second, order);
  }
  for (auto& [pairing, entry] : entries_) {
    if (std::holds_alternative<Dropping>(entry.state)) continue;
    const auto is_over = [&](const PassAsked& asked) {
      return std::ranges::none_of(orders->moves, [&](const model::MoveOrder& order) {
        return order.move.id == asked.move.id && order.move.stage == asked.move.stage;
      });
    };
    if (std::ranges::any_of(entry.passes, is_over)) abandon_work(entry, {Errc::busy, "a move has ended"});
    if (ordered.contains(pairing)) continue;
    const auto* finished = std::get_if<Finished>(&entry.state);
    const bool promoted = (finished != nullptr && !finished->entries.empty()) ||
                          entry.order.standby.is_in(FailoverStage::switching);
    abandon_work(entry, {Errc::busy, "this node is no longer the standby"});
    for (const auto lane : {Lane::ping, Lane::report}) waits_.clear({pairing, lane});
    const auto& ended = entry.order.standby;
    const bool replaced =
        std::ranges::any_of(orders->standbys, [&](const Order& one) { return one.standby.id == ended.id; });
    const bool worked = in_contact(entry) && ended.status.current && entry.order.epoch == orders->epoch;
    entry.state = Dropping{!promoted && (replaced || !worked)};
  }
}

void Replica::follow(Entry& entry, const Order& order) {
  const auto before = std::exchange(entry.order, order);
  const bool dropping = std::holds_alternative<Dropping>(entry.state);
  if (to_json(before) != to_json(order)) ++version_;
  if (before.standby.members != order.standby.members || before.standby.policy != order.standby.policy)
    entry.work_due = now_.at;
  if (failover_of(before) == failover_of(order) && !dropping) return;
  abandon_work(entry, {Errc::busy, "the volume fails over"});
  if (dropping) entry.copy.reset();
  entry.state = Following{};
  if (order.standby.is_fenced()) entry.state = Fenced{};
}

void Replica::abandon_work(Entry& entry, const Error& why) {
  waits_.clear(key_of(entry, Lane::work));
  for (const auto& asked : std::exchange(entry.passes, {})) out_.passes.emplace_back(asked.pass, why);
  entry.pulls_for_pass = entry.promoting = false;
  entry.work_due = now_.at;
}

void Replica::on(const PassAsked& in) {
  if (const auto pairing = pairing_for(in.move); !pairing.empty())
    return entries_.at(pairing).passes.push_back(in);
  out_.passes.emplace_back(in.pass, Error{Errc::busy, "the standby has stopped working"});
}

void Replica::on(const Stopping&) {
  stop_by_ = now_.at + kStopStoredWithin;
  waits_.until({"", Lane::stop}, *stop_by_);
  for (auto& [pairing, entry] : entries_)
    if (in_contact(entry)) note_stop(entry);
}

// REQUIRES: the entry has a stamp.
void Replica::note_stop(Entry& entry) {
  const auto stopped = entry.stamp->stopping ? entry.stamp->agent : stop_by_ ? model::kAgentOfStandby : "";
  if (std::exchange(entry.stopped_agent, stopped) != stopped) ++version_;
}

void Replica::on(const Woke&) { (void)waits_.take_due(now_.at); }

void Replica::on(const Replied& in) {
  const auto key = waits_.take_caller(in.call);
  if (!key) return;
  if (key->second == Lane::save && in.result.ok()) return void(saved_ = saving_);
  if (key->second == Lane::save)
    for (auto& [pairing, entry] : entries_) entry.error = in.result.error().detail;
  if (key->second == Lane::save || key->second == Lane::report)
    return waits_.until(*key, now_.at + kStandbyReportInterval);
  auto& entry = entries_.at(key->first);
  if (key->second == Lane::ping) return on_pinged(entry, in.as<Stamp>());
  if (std::exchange(entry.promoting, false)) return on_promoted(entry, in.as<Promoted>());
  if (!std::holds_alternative<Dropping>(entry.state)) return on_pulled(entry, in.as<Copy>());
  if (in.result.ok()) return entries_.erase(key->first), void(++version_);
  LOG(log_, error, "cannot remove the copy of a standby that has ended", {"error", in.result.error()});
  entry.work_due = now_.at + entry.retry.next();
}

// The stop of an agent is stored too: if the whole cluster is shut down, no server may know of it.
void Replica::save() {
  Save all;
  for (const auto& [pairing, entry] : entries_)
    all.orders.emplace_back(entry.order).standby.stopped_agent = entry.stopped_agent;
  saving_ = version_;
  waits_.call({"", Lane::save}, std::move(all));
}

// A stamp was made before it arrived, so the lease that it gives ends before `lease_ends`.
void Replica::ping(Entry& entry) {
  const bool extends = entry.stamp && std::holds_alternative<Following>(entry.state);
  if (extends) {
    const auto lease = std::clamp(entry.stamp->lease, limits::kServersLease, limits::kStandbyLease);
    entry.lease_ends = std::max(entry.lease_ends, *entry.heard + lease);
  }
  waits_.call(key_of(entry, Lane::ping),
              Ping{entry.order, entry.through_servers, extends ? entry.stamp : std::nullopt,
                   entry.copy ? entry.copied : std::nullopt});
}

// The way through the servers is for a primary behind a NAT. The direct one is tried again after each
// failure.
void Replica::on_pinged(Entry& entry, const Result<Stamp>& stamp) {
  const bool is_new_agent = stamp.ok() && (!entry.stamp || entry.stamp->agent != stamp->agent);
  waits_.until(key_of(entry, Lane::ping), now_.at + (is_new_agent ? Duration()
                                                     : stamp.ok() ? kStandbyPingInterval
                                                                  : kStandbyRetryDelay));
  if (stamp.ok()) {
    if (is_new_agent || !in_contact(entry)) entry.work_due = now_.at;
    if (stamp->wants_copy && entry.error.empty() && !waits_.in_call(key_of(entry, Lane::work)))
      entry.work_due = std::min(entry.work_due, std::max(now_.at, entry.pulled + kStandbyRetryDelay));
    if (is_new_agent && entry.stamp) entry.through_servers = false;
    entry.stamp = *stamp;
    entry.heard = now_.at;
    return note_stop(entry);
  }
  if (stamp.error().code != Errc::busy) entry.through_servers = !entry.through_servers;
  if (now_.at - entry.heard.value_or(entry.created) < kContactLostAfter || entry.promoting ||
      std::holds_alternative<Finished>(entry.state))
    return;
  entry.error =
      stamp.error().code == Errc::unavailable ? "the volume's node does not answer" : stamp.error().detail;
  abandon_work(entry, {Errc::busy, entry.error});
}

void Replica::work(Entry& entry) {
  const auto key = key_of(entry, Lane::work);
  const auto& standby = entry.order.standby;
  waits_.clear(key);
  if (const auto* dropping = std::get_if<Dropping>(&entry.state))
    return now_.at < entry.work_due ? waits_.until(key, entry.work_due)
                                    : waits_.call(key, Drop{entry.order, dropping->keep});
  if (saved_ != version_ || std::holds_alternative<Finished>(entry.state) ||
      standby.is_in(FailoverStage::switching))
    return;
  auto* fenced = standby.is_in(FailoverStage::promoting) ? std::get_if<Fenced>(&entry.state) : nullptr;
  if (fenced == nullptr) {
    if (!in_contact(entry)) return;
    return now_.at < entry.work_due && entry.passes.empty() ? waits_.until(key, entry.work_due) : pull(entry);
  }
  if (const auto free = entry.lease_ends + model::kLeaseMargin; now_.at < free)
    return waits_.until(key, free);
  if (in_contact(entry) && (fenced->pulls == 0 || (!entry.error.empty() && fenced->pulls < kLastPulls))) {
    if (fenced->pulls > 0 && now_.at < entry.work_due) return waits_.until(key, entry.work_due);
    return ++fenced->pulls, pull(entry);
  }
  entry.promoting = true;
  waits_.call(key, Promote{entry.order});
}

void Replica::pull(Entry& entry) {
  Pull request{entry.order, entry.through_servers, entry.bad_streams >= kBadStreamsBeforeWhole};
  entry.pulling = entry.stamp;
  entry.pulls_for_pass = !entry.passes.empty();
  if (entry.pulls_for_pass && entry.passes.front().move.stage == model::MoveStage::finishing)
    request.move = entry.passes.front().move;
  entry.work_due = now_.at + entry.order.standby.policy.every;
  waits_.call(key_of(entry, Lane::work), std::move(request));
}

// A move whose pass has failed here goes on by copying files.
void Replica::on_pulled(Entry& entry, const Result<Copy>& copy) {
  const bool for_pass = std::exchange(entry.pulls_for_pass, false);
  if (for_pass) {
    out_.passes.emplace_back(entry.passes.front().pass,
                             copy.ok() ? ok_status() : Error{Errc::busy, copy.error().detail});
    entry.passes.erase(entry.passes.begin());
  }
  if (copy.ok()) {
    entry.copy = *copy;
    entry.copied = entry.pulling;
    entry.pulled = now_.at;
    // A primary that shuts down waits for this news.
    if (entry.pulling && entry.pulling->wants_copy && !waits_.in_call(key_of(entry, Lane::ping)))
      waits_.clear(key_of(entry, Lane::ping));
    entry.error.clear();
    entry.retry.reset();
    entry.bad_streams = 0;
    if (!model::has_all(copy->members, entry.order.standby.members))
      entry.work_due = now_.at + kStandbyRetryDelay;
    return;
  }
  const auto& error = copy.error();
  const bool passing = error.code == Errc::busy || error.code == Errc::unavailable;
  entry.work_due =
      now_.at + (passing || entry.order.standby.is_fenced() ? kStandbyRetryDelay : entry.retry.next());
  if (error.code == Errc::corrupt) ++entry.bad_streams;
  if (for_pass && error.code == Errc::busy) return;
  if (std::exchange(entry.error, error.detail) != error.detail && !passing)
    LOG(log_, warn, "a standby cannot get a new copy", {"of", entry.order.standby.label()}, {"error", error});
}

void Replica::on_promoted(Entry& entry, const Result<Promoted>& promoted) {
  entry.state = Finished{promoted.ok() ? promoted->entries : model::TrashIds()};
  promoted.ok() ? void(entry.copy = promoted->copy) : void(entry.error = promoted.error().detail);
  waits_.clear(key_of(entry, Lane::report));
}

// Reports the standby's status, repeatedly until the order shows that the servers have stored it.
void Replica::report(Entry& entry) {
  const auto& standby = entry.order.standby;
  if (standby.is_in(FailoverStage::switching)) return;
  model::StandbyReport news{standby.id, standby.pairing, {.epoch = entry.order.epoch}};
  if (entry.stopped_agent != model::kAgentOfStandby || !in_contact(entry))
    news.stopped_agent = entry.stopped_agent;
  auto& status = news.status;
  if (entry.copy) {
    news.age = now_.wall - entry.copy->time.at;
    for (const auto& member : standby.members)
      if (model::has_all(entry.copy->members, {member})) status.copied.push_back(member);
  }
  status.current = status.copied == standby.members && in_contact(entry) &&
                   news.age <= model::current_within(standby.policy);
  if (!status.current) status.error = entry.error.substr(0, limits::kVolumeErrorBytesMax);
  if (const auto* finished = std::get_if<Finished>(&entry.state)) {
    news.failover = standby.failover->id;
    news.entries = finished->entries;
    status.error = entry.error;
  }
  const auto& known = standby.status;
  const auto copied_at = entry.copy ? entry.copy->time.at : WallTime{};
  const bool details = status.error != known.error || (!status.current && copied_at != entry.reported_copy);
  if (news.failover.empty() && status.copied == known.copied && status.current == known.current &&
      (!status.current || status.epoch == known.epoch) && (!details || now_.at < entry.details_due))
    return;
  entry.details_due = now_.at + kDetailReportInterval;
  entry.reported_copy = copied_at;
  waits_.call(key_of(entry, Lane::report), std::move(news));
}

}  // namespace core::client::standby
