// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/standby/primary.h"

#include <algorithm>

namespace core::client::standby {
namespace {

constexpr Duration kLeaseRequestInterval = 1s, kLeaseSaveRetryDelay = 1s;
constexpr Duration kStopReportInterval = 250ms;
// How long a stopping agent waits for the servers to store its stop. If no server answers, the standby pings
// within this time, and passes the stop on to the servers later.
constexpr Duration kStopAnnouncedWithin = 4s;
// After this time the standby has missed an extension, and the primary asks the servers for a lease. So a
// virtual machine whose clock stood still learns of a failover soon after it resumes.
constexpr Duration kSilentAfter = 5s;
// A standby that has not pinged for so long gets no further copy before a shutdown.
constexpr Duration kGoneAfter = 8s;
constexpr Duration kHandOverPollInterval = 200ms;

bool grants_lease(const model::NodeOrders& orders, const model::VolumeStandby& standby) {
  return !standby.is_fenced() && std::ranges::all_of(standby.members, [&](const auto& member) {
    return orders.volume(member.id) != nullptr;
  });
}

Error no_such_pairing() { return {Errc::busy, "the volume's node does not know this standby yet"}; }

}  // namespace

LeasedVolumes leased_at_start(Result<LeasedVolumes> stored, volumes::Disk& disk) {
  auto out = stored.ok() ? std::move(*stored) : LeasedVolumes();
  if (!stored.ok())
    for (const auto& volume : disk.known()) out.push_back({volume.ns, model::member_for(volume)});
  std::erase_if(out, [&](const LeasedVolume& one) {
    const auto mark = disk.mark(one.member.id);
    return one.pairing.empty() && mark.ok() && *mark && (*mark)->is_tombstone();
  });
  return out;
}

Primary::Primary(NodeId self, std::string agent, LeasedVolumes saved, Duration lease)
    : self_(std::move(self)),
      agent_(std::move(agent)),
      lease_(lease),
      volumes_(saved),
      saved_(std::move(saved)) {
  ASSERT(lease >= limits::kServersLease && lease <= limits::kStandbyLease);
}

Primary::Output Primary::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  end_waivers();
  std::vector<RestartAsked> restarts;
  if (hand_over_) {
    restarts = hand_over_->advance(facts(), now_.at);
    if (hand_over_->has_lapsed(now_.at)) hand_over_.reset();
  }
  if (hand_over_ && !waits_.pending(Work::hand_over))
    waits_.until(Work::hand_over, now_.at + kHandOverPollInterval);
  if (volumes_ != saved_ && !waits_.pending(Work::save)) {
    saved_ = {{}};  // the file may have either list now
    waits_.call(Work::save, Save{saving_ = volumes_});
  }
  if (!waits_.pending(Work::ask)) ask_if_due();
  const auto report = next_report();
  if (report && !waits_.pending(Work::report)) waits_.call(Work::report, reporting_ = *report);
  const auto terms = leases();
  const bool changed = std::exchange(told_, terms).volumes != terms.volumes;
  return {.leases = changed ? std::optional(terms) : std::nullopt,
          .calls = outbox_.take(),
          .may_stop = stop_ && (!report || now_.at >= stop_->deadline),
          .restarts = std::move(restarts),
          .wants_users = std::exchange(wants_users_, false),
          .handed_over = hand_over_ && hand_over_->is_over()};
}

VolumeLeases Primary::leases() const {
  VolumeLeases out;
  for (const auto& one : volumes_) {
    const auto held = held_.find(one.member.id);
    const bool complete = stop_ && stop_->complete.contains(one.pairing);
    if (one.waived && !complete) continue;
    out.volumes[{one.ns, one.member.name}] = {
        held == held_.end() || complete ? std::nullopt : std::optional(held->second.ends),
        one.pairing.empty()};
  }
  return out;
}

volumes::Names Primary::names() const {
  volumes::Names out;
  for (const auto& one : volumes_)
    if (!one.pairing.empty()) out.emplace(one.ns, one.member.name);
  return out;
}

bool Primary::may_start(const model::Allocation& alloc) const {
  return !hand_over_ || !hand_over_->holds_starts() || !uses_any(alloc, names());
}

Result<Stamp> Primary::stamp_for(const std::string& pairing, Instant since_boot) const {
  if (pairing.empty() || std::ranges::count(volumes_, pairing, &LeasedVolume::pairing) == 0)
    return no_such_pairing();
  return Stamp{agent_, since_boot.time_since_epoch(), stop_ && !stop_->complete.contains(pairing), lease_,
               lacks_last_writes(pairing)};
}

Result<Members> Primary::source_of(const std::string& pairing) const {
  Members out;
  for (const auto& one : volumes_) {
    if (one.pairing != pairing) continue;
    if (std::ranges::count(saved_, one) == 0)
      return Error{Errc::busy, "the volume's node has not stored its lease yet"};
    if (!held_.contains(one.member.id) && !fenced_.contains(pairing))
      return Error{Errc::busy, "the volume's node has no lease yet"};
    out.push_back(one.member);
  }
  if (pairing.empty() || out.empty()) return no_such_pairing();
  return out;
}

// A lease is lifted only if the servers still have the volume here. The lease of an earlier standby is
// forgotten, since a later one does not wait for it.
void Primary::on(const volumes::Orders& orders) {
  auto before = std::exchange(volumes_, {});
  fenced_.clear();
  resumed_.reset();
  ending_waivers_.clear();
  for (const auto& order : orders->standbys) {
    const auto& standby = order.standby;
    if (standby.primary != self_ || standby.pairing.empty()) continue;
    if (standby.is_fenced()) fenced_.insert(standby.pairing);
    if (!standby.stopped_agent.empty() && standby.status.current)
      resumed_ = {.pairing = standby.pairing, .stopped_agent = standby.stopped_agent, .resumed = true};
    if (!standby.waived && !standby.waiver.empty()) ending_waivers_[standby.pairing] = standby.waiver;
    for (const auto& member : standby.members) {
      const LeasedVolume waived{standby.ns, member, standby.pairing, true};
      volumes_.push_back(
          {standby.ns, member, standby.pairing, standby.waived || std::ranges::count(before, waived) > 0});
    }
  }
  for (auto& old : before) {
    const auto now =
        std::ranges::find_if(volumes_, [&](const auto& one) { return one.member.name == old.member.name; });
    const auto has_name = [&](const model::NodeVolume& one) { return one.volume.name == old.member.name; };
    if (now == volumes_.end() && std::ranges::none_of(orders->volumes, has_name))
      volumes_.push_back({old.ns, old.member});
    else if (now == volumes_.end() || now->pairing != old.pairing)
      held_.erase(old.member.id);
  }
  end_if_deposed(*orders);
  orders_ = orders;
  if (volumes_ == before) return;
  waits_.clear(Work::ask);
  idle_since_.clear();
  copied_after_.clear();
  if (stop_) stop_->complete.clear();
}

// A lease has normally ended before its volume leaves. It has not if the machine's clock stood still, or if
// it was waived. Restored servers may only have forgotten the volume, so their word does not count.
void Primary::end_if_deposed(const model::NodeOrders& orders) {
  if (!orders_ || orders_->epoch != orders.epoch) return;
  for (auto& one : volumes_) {
    const auto switches = [&](const model::StandbyOrder& order) {
      return order.standby.pairing == one.pairing && order.standby.is_in(model::FailoverStage::switching);
    };
    if (orders_->volume(one.member.id) == nullptr ||
        (orders.volume(one.member.id) != nullptr && std::ranges::none_of(orders.standbys, switches)))
      continue;
    held_[one.member.id].ends = now_.since_boot();
    one.waived = false;
  }
}

// A waiver lasts until there is a lease to take its place, unless a failover waits for its end.
void Primary::end_waivers() {
  if (!orders_) return;
  for (auto& one : volumes_) {
    const auto is_waived = [&](const model::StandbyOrder& order) {
      return order.standby.pairing == one.pairing && order.standby.waived;
    };
    if ((!one.waived && !ending_waivers_.contains(one.pairing)) ||
        std::ranges::any_of(orders_->standbys, is_waived))
      continue;
    if (fenced_.contains(one.pairing)) held_.try_emplace(one.member.id, Held{now_.since_boot()});
    const auto held = held_.find(one.member.id);
    if (held != held_.end() &&
        (fenced_.contains(one.pairing) || held->second.ends > now_.since_boot() + kSilentAfter))
      one.waived = false;
  }
}

void Primary::extend(const std::string& pairing, Held by) {
  if (pairing.empty() || by.ends <= now_.since_boot()) return;
  for (const auto& one : volumes_) {
    if (one.pairing != pairing) continue;
    auto& held = held_[one.member.id];
    held = {std::max(held.ends, by.ends), std::max(held.ask_from, by.ask_from)};
  }
}

// All stamps of this run have stated `lease_`.
void Primary::on(const Extended& in) {
  const Instant stamped(in.stamp.since_boot);
  if (std::ranges::count(volumes_, in.pairing, &LeasedVolume::pairing) > 0) pinged_[in.pairing] = now_.at;
  if (in.stamp.agent == agent_ && stamped <= now_.since_boot())
    extend(in.pairing, {stamped + lease_, stamped + kSilentAfter});
}

void Primary::on(const Copied& in) {
  if (in.stamp.agent == agent_ && std::ranges::count(volumes_, in.pairing, &LeasedVolume::pairing) > 0)
    copied_after_[in.pairing] = Instant(in.stamp.since_boot);
}

void Primary::on(const InUse& in) {
  users_ = in.users;
  for (const auto& one : volumes_) {
    const std::pair name(one.ns, one.member.name);
    if (users_.contains(name) || in.changed.contains(name)) idle_since_.erase(one.member.id);
    if (!users_.contains(name)) idle_since_.try_emplace(one.member.id, now_.since_boot());
  }
}

bool Primary::lacks_last_writes(const std::string& pairing) const {
  const auto copied = copied_after_.find(pairing);
  return std::ranges::any_of(volumes_, [&](const LeasedVolume& one) {
    const auto idle = idle_since_.find(one.member.id);
    return one.pairing == pairing && idle != idle_since_.end() &&
           (copied == copied_after_.end() || copied->second <= idle->second);
  });
}

void Primary::on(const ShuttingDown&) {
  if (hand_over_) return;
  hand_over_.emplace(now_.at);
  servers_heard_ = now_.at;
  waits_.clear(Work::report);
  if (!waits_.in_call(Work::ask)) waits_.clear(Work::ask);
}

HandOver::Facts Primary::facts() const {
  HandOver::Facts out{.users = users_, .servers_heard = servers_heard_};
  const auto answers = [&](const std::string& pairing) {
    return pinged_.contains(pairing) && now_.at - pinged_.at(pairing) < kGoneAfter;
  };
  for (const auto& one : volumes_) out.copying |= answers(one.pairing) && !has_every_write(one.pairing);
  if (!orders_) return out;
  for (const auto& order : orders_->standbys)
    if (const auto& standby = order.standby; standby.primary == self_ && answers(standby.pairing)) {
      if (standby.policy.failover) out.movable.insert(standby.pairing);
      for (const auto& one : orders_->moves)
        out.moving |= one.move.target == standby.node && one.move.before_switch();
    }
  for (const auto& one : orders_->moves)
    out.moving |= one.move.source == self_ && !one.move.before_switch() && !one.move.failed();
  return out;
}

// Tasks outlive the agent, and write until their lease ends or the machine shuts down. So the standby has
// every write only if its snapshot was taken after the last task had ended.
bool Primary::has_every_write(const std::string& pairing) const {
  const auto copied = copied_after_.find(pairing);
  return copied != copied_after_.end() && std::ranges::all_of(volumes_, [&](const LeasedVolume& one) {
           const auto idle = idle_since_.find(one.member.id);
           return one.pairing != pairing || (idle != idle_since_.end() && idle->second < copied->second);
         });
}

void Primary::on(const Stopping&) {
  if (stop_) return;
  stop_ = {now_.at + kStopAnnouncedWithin};
  for (const auto& one : volumes_)
    if (has_every_write(one.pairing)) stop_->complete.insert(one.pairing);
  waits_.clear(Work::report);
  waits_.until(Work::stop, stop_->deadline);
}

std::optional<model::StandbyReport> Primary::next_report() const {
  if (const auto pairing = hand_over_ && !stop_ ? hand_over_->next_to_move() : ""; !pairing.empty())
    return model::StandbyReport{.pairing = pairing, .shuts_down = true};
  for (const auto& [pairing, waiver] : ending_waivers_) {
    const auto is_unleased = [&, &id = pairing](const LeasedVolume& one) {
      return one.pairing == id && (one.waived || !held_.contains(one.member.id));
    };
    if (!stop_ && volumes_ == saved_ && std::ranges::none_of(volumes_, is_unleased))
      return model::StandbyReport{.pairing = pairing, .ended_waiver = waiver};
  }
  if (!stop_) return resumed_;
  for (const auto& one : volumes_)
    if (!one.pairing.empty() && !stop_->complete.contains(one.pairing) &&
        !stop_->announced.contains(one.pairing))
      return model::StandbyReport{.pairing = one.pairing, .stopped_agent = agent_};
  return std::nullopt;
}

void Primary::on(const Replied& in) {
  const auto work = waits_.take_caller(in.call);
  if (work == Work::report && reporting_.shuts_down && hand_over_ &&
      (in.result.ok() || in.result.error().code == Errc::rejected))
    return hand_over_->on_answered(reporting_.pairing, in.result.ok(), now_.at);
  if (work == Work::report && stop_ && in.result.ok())
    return void(stop_->announced.insert(reporting_.pairing));
  if (work == Work::report)
    return waits_.until(Work::report, now_.at + (stop_ ? kStopReportInterval : kLeaseRequestInterval));
  if (work == Work::save)
    return in.result.ok() ? void(saved_ = saving_) : waits_.until(Work::save, now_.at + kLeaseSaveRetryDelay);
  if (!work) return;
  waits_.until(Work::ask, now_.at + kLeaseRequestInterval);
  const auto orders = in.as<model::NodeOrders>();
  if (!orders.ok()) return;
  servers_heard_ = now_.at;
  end_if_deposed(*orders);
  for (const auto& order : orders->standbys)
    if (grants_lease(*orders, order.standby)) extend(order.standby.pairing, {asked_ + limits::kServersLease});
}

void Primary::on(const Woke&) {
  wants_users_ = std::ranges::count(waits_.take_due(now_.at), Work::hand_over) > 0;
}

void Primary::ask_if_due() {
  std::optional<Duration> left;
  for (const auto& one : volumes_) {
    const auto held = held_.find(one.member.id);
    const auto own = held == held_.end() ? Duration() : held->second.ask_from - now_.since_boot();
    if (!one.pairing.empty()) left = std::min(left.value_or(own), own);
  }
  if (hand_over_ && !hand_over_->holds_starts()) left = Duration();  // to notice if the servers go away
  if (!left) return;
  if (*left > Duration()) return waits_.until(Work::ask, now_.at + *left);
  asked_ = now_.since_boot();
  waits_.call(Work::ask, AskServers{});
}

}  // namespace core::client::standby
