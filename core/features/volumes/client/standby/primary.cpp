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
// After this time the standby has missed two extensions, and the primary asks the servers for a lease. If the
// standby's machine was the leader, enough of the lease is left to find the new leader.
constexpr Duration kSilentAfter = 8s;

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
  if (volumes_ != saved_ && !waits_.pending(Work::save)) {
    saved_ = {{}};  // the file may have either list now
    waits_.call(Work::save, Save{saving_ = volumes_});
  }
  if (!waits_.pending(Work::ask)) ask_if_due();
  const auto report = next_report();
  if (report && !waits_.pending(Work::report)) waits_.call(Work::report, reporting_ = *report);
  VolumeLeases leases;
  for (const auto& one : volumes_) {
    const auto held = held_.find(one.member.id);
    const bool withheld = held == held_.end() || (stop_ && stop_->complete.contains(one.pairing));
    leases.volumes[{one.ns, one.member.name}] = {withheld ? std::nullopt : std::optional(held->second.ends),
                                                 one.pairing.empty()};
  }
  const bool changed = std::exchange(told_, leases).volumes != leases.volumes;
  return {changed ? std::optional(leases) : std::nullopt, outbox_.take(),
          stop_ && (!report || now_.at >= stop_->deadline)};
}

Result<Stamp> Primary::stamp_for(const std::string& pairing, Instant since_boot) const {
  if (pairing.empty() || std::ranges::count(volumes_, pairing, &LeasedVolume::pairing) == 0)
    return no_such_pairing();
  return Stamp{agent_, since_boot.time_since_epoch(), stop_ && !stop_->complete.contains(pairing), lease_};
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
  for (const auto& order : orders->standbys) {
    const auto& standby = order.standby;
    if (standby.primary != self_ || standby.pairing.empty()) continue;
    if (standby.is_fenced()) fenced_.insert(standby.pairing);
    if (!standby.stopped_agent.empty() && standby.status.current)
      resumed_ = {.pairing = standby.pairing, .stopped_agent = standby.stopped_agent, .resumed = true};
    for (const auto& member : standby.members) volumes_.push_back({standby.ns, member, standby.pairing});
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
  if (volumes_ == before) return;
  waits_.clear(Work::ask);
  idle_since_.clear();
  copied_after_.clear();
  if (stop_) stop_->complete.clear();
}

void Primary::extend(const std::string& pairing, Held by) {
  if (pairing.empty() || by.ends <= now_.since_boot()) return;
  for (const auto& one : volumes_) {
    if (one.pairing != pairing) continue;
    auto& held = held_[one.member.id];
    held = {std::max(held.ends, by.ends), std::max(held.ask_from, by.ask_from)};
  }
}

// All stamps of this run have stated `lease_`. A standby of 0.5 returns them without that member.
void Primary::on(const Extended& in) {
  const Instant stamped(in.stamp.since_boot);
  if (in.stamp.agent == agent_ && stamped <= now_.since_boot())
    extend(in.pairing, {stamped + lease_, stamped + kSilentAfter});
}

void Primary::on(const Copied& in) {
  if (in.stamp.agent == agent_ && std::ranges::count(volumes_, in.pairing, &LeasedVolume::pairing) > 0)
    copied_after_[in.pairing] = Instant(in.stamp.since_boot);
}

void Primary::on(const InUse& in) {
  for (const auto& one : volumes_)
    if (in.names.contains({one.ns, one.member.name}))
      idle_since_.erase(one.member.id);
    else
      idle_since_.try_emplace(one.member.id, now_.since_boot());
}

// Tasks outlive the agent, and write until their lease ends or the machine shuts down. So the standby has
// every write only if its snapshot was taken after the last allocation had ended.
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
  if (!stop_) return resumed_;
  for (const auto& one : volumes_)
    if (!one.pairing.empty() && !stop_->complete.contains(one.pairing) &&
        !stop_->announced.contains(one.pairing))
      return model::StandbyReport{.pairing = one.pairing, .stopped_agent = agent_};
  return std::nullopt;
}

void Primary::on(const Replied& in) {
  const auto work = waits_.take_caller(in.call);
  if (work == Work::report && stop_ && in.result.ok())
    return void(stop_->announced.insert(reporting_.pairing));
  if (work == Work::report)
    return waits_.until(Work::report, now_.at + (stop_ ? kStopReportInterval : kLeaseRequestInterval));
  if (work == Work::save)
    return in.result.ok() ? void(saved_ = saving_) : waits_.until(Work::save, now_.at + kLeaseSaveRetryDelay);
  if (!work) return;
  waits_.until(Work::ask, now_.at + kLeaseRequestInterval);
  if (const auto orders = in.as<model::NodeOrders>(); orders.ok())
    for (const auto& order : orders->standbys)
      if (grants_lease(*orders, order.standby))
        extend(order.standby.pairing, {asked_ + limits::kServersLease});
}

void Primary::on(const Woke&) { (void)waits_.take_due(now_.at); }

void Primary::ask_if_due() {
  std::optional<Duration> left;
  for (const auto& one : volumes_) {
    const auto held = held_.find(one.member.id);
    const auto own = held == held_.end() ? Duration() : held->second.ask_from - now_.since_boot();
    if (!one.pairing.empty()) left = std::min(left.value_or(own), own);
  }
  if (!left) return;
  if (*left > Duration()) return waits_.until(Work::ask, now_.at + *left);
  asked_ = now_.since_boot();
  waits_.call(Work::ask, AskServers{});
}

}  // namespace core::client::standby
