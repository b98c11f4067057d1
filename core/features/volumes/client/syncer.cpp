// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/syncer.h"

#include <algorithm>

namespace core::client::volumes {

namespace {

constexpr Duration kTaskEndPollInterval = 200ms, kDiskCheckInterval = 1min;
// If the fetched stamp differs from that of the assignments, the orders are fetched again after this delay.
// The assignments may come from a lagging server, and never show the fetched stamp.
constexpr Duration kStampRefetchDelay = 2s;
// A node with stray copies or trash also fetches periodically, since the stamp covers neither the volumes of
// other nodes nor the servers' time.
constexpr Duration kStrayFetchInterval = 20s, kTrashFetchInterval = 1h;

}  // namespace

Syncer::Syncer(NodeId self, Offers offers, bool has_files, Logger logger)
    : self_(std::move(self)), log_(std::move(logger)), offers_(std::move(offers)) {
  if (!has_files && offers_.empty())
    hint_ = "";
  else
    out_.reported = {Index{}};
}

Syncer::Output Syncer::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  if (channel_.is_fetch_due(now_)) channel_.fetch(Fetch{});
  channel_.advance(now_);
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

Result<std::string> Syncer::source_of(const std::string& copy, bool last) const {
  const Error not_now{Errc::busy, "this node does not give the volume now"};
  const auto dot = copy.find('.');
  const auto* listed = orders_ && dot != copy.npos ? orders_->volume(copy.substr(dot + 1)) : nullptr;
  if (listed == nullptr || listed->move.empty() || listed->move != copy.substr(0, dot)) return not_now;
  if (const auto resting = at_rest_.find(copy); resting != at_rest_.end()) return resting->second;
  const auto offered = offers_.find(listed->id);
  if (last || offered == offers_.end()) return not_now;
  return offered->second.host_path;
}

void Syncer::on(const Hinted& in) {
  if (std::exchange(hint_, in.stamp) != in.stamp && (!orders_ || orders_->stamp != in.stamp))
    channel_.fetch_by(now_);
}

void Syncer::on(const CopyRefused&) {
  if (orders_ && !waits_.in_call(Work::pass)) pass();
}

// A node without volumes has not fetched any orders yet.
void Syncer::on(const Imported&) { channel_.fetch_by(now_); }

void Syncer::on(const Woke&) {
  if (!waits_.take_due(now_).empty()) pass();
}

void Syncer::on(const Replied& in) {
  if (channel_.take_fetched(in, now_)) return on_fetched(in);
  if (waits_.take_caller(in.call)) return on_passed(in.as<Passed>());
  // The next pass makes the report again, if it is still due.
  if (const auto sent = channel_.take_reported(in, now_); sent && !in.result.ok())
    answered_.erase(sent->order);
}

// If FetchBackups fails, for example for a missing secret, the other orders are followed anyway.
void Syncer::on_fetched(const Replied& in) {
  if (auto orders = std::exchange(without_backups_, std::nullopt)) {
    orders->has_all_backups = in.result.ok();
    if (in.result.ok())
      orders->backups = in.as<std::vector<model::BackupOrder>>().value();
    else if (orders_ && orders_->epoch == orders->epoch)
      orders->backups = orders_->backups;
    follow(std::move(*orders));
  } else if (auto fetched = in.as<model::NodeOrders>(); fetched.ok()) {
    if (!fetched->has_all_backups) {
      without_backups_ = std::move(*fetched);
      return channel_.fetch_rest(FetchBackups{});
    }
    follow(std::move(*fetched));
  }
  if (in.result.ok() && orders_->stamp != hint_) channel_.fetch_by(now_ + kStampRefetchDelay);
}

void Syncer::follow(model::NodeOrders orders) {
  if (orders_ && orders_->epoch != orders.epoch) at_rest_.clear();
  out_.orders = orders_ = std::make_shared<const model::NodeOrders>(std::move(orders));
  std::erase_if(answered_, [&](const auto& one) { return orders_->volume(one.first) == nullptr; });
  offer(offers_);
  if (!waits_.in_call(Work::pass)) pass();
}

void Syncer::pass() {
  passing_ = orders_;
  waits_.call(Work::pass, Pass{self_, orders_, offers_, answered_});
}

void Syncer::offer(Offers offers) {
  std::erase_if(offers, [&](const auto& one) { return !may_offer(*orders_, one.second); });
  for (const auto& [id, volume] : offers)
    if (!offers_.contains(id))
      LOG(log_, info, "host volume ready", {"volume", volume.name}, {"id", id}, {"path", volume.host_path});
  for (const auto& [id, volume] : offers_)
    if (!offers.contains(id)) LOG(log_, info, "host volume withdrawn", {"volume", volume.name}, {"id", id});
  out_.offers = offers_ = std::move(offers);
}

void Syncer::on_passed(Result<Passed> passed) {
  if (passing_->epoch != orders_->epoch) return pass();
  const auto errors = passed.ok() ? passed->errors : std::vector{passed.error().detail};
  for (const auto& error : errors)
    if (std::ranges::count(logged_, error) == 0)
      LOG(log_, error, "cannot follow an order about host volumes", {"error", error});
  logged_ = errors;
  if (errors.empty()) pass_retry_.reset();
  const auto pause = passed.ok() && passed->awaits_tasks ? kTaskEndPollInterval
                     : errors.empty()                    ? kDiskCheckInterval
                                                         : pass_retry_.next();
  waits_.until(Work::pass, passing_ != orders_ ? now_ : now_ + pause);
  if (!passed.ok()) return;

  offer(std::move(passed->offers));
  at_rest_ = std::move(passed->at_rest);
  if (passing_ == orders_ && std::exchange(superseded_, passed->superseded) != passed->superseded)
    out_.superseded = superseded_;
  const auto& copies = passed->copies;
  const bool has_strays = std::ranges::any_of(copies.copies, &model::VolumeMark::has_writes);
  if (has_strays || !copies.trash.empty())
    channel_.fetch_by(now_ + (has_strays || passed->may_evict ? kStrayFetchInterval : kTrashFetchInterval));
  // The copies come first, so that a volume is in the trash when its deletion has ended.
  const bool matters = !orders_->reported.empty() || !copies.copies.empty() || !copies.trash.empty() ||
                       (passed->has_marks && orders_->epoch != Index{});
  if (!matters || copies.digest == orders_->reported) out_.reported = {orders_->epoch};
  const auto& queued = channel_.reports();
  if (matters && copies.digest != (queued.empty() ? orders_->reported : queued.back().order))
    channel_.report(copies.digest, model::OrderReport(copies));
  for (const auto& result : passed->results) {
    answered_[result.id] = result.change;
    channel_.report(result.id, model::OrderReport(result));
  }
}

}  // namespace core::client::volumes
