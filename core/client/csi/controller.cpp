// SPDX-License-Identifier: MPL-2.0
#include "core/client/csi/controller.h"

#include "core/client/csi/mounts.h"

namespace core::client::csi {
namespace {

constexpr Duration kControllerPause = 1s, kDetachAgain = 1min;

}  // namespace

ControllerOrders::ControllerOrders(Logger logger)
    : log_(std::move(logger)), channel_(outbox_, {{2s, 30s}, is_transient}) {}

ControllerOrders::Output ControllerOrders::step(const Input& input, Now now) {
  if (const auto* plugins = std::get_if<PluginsChanged>(&input)) {
    if (!std::exchange(has_plugin_, plugins->any)) seen_ = {};  // a new plugin has not seen any orders
    channel_.fetch_by(now.at);
  }
  if (const auto* reply = std::get_if<Replied>(&input)) on_reply(*reply, now.at);
  for (const auto& id : waits_.take_due(now.at)) {
    if (const auto& order = orders_.at(id); order.listed && has_plugin_)
      waits_.call(id, order.work);
    else
      orders_.erase(id);
  }
  if (!has_plugin_) channel_.cancel_fetch();
  if (channel_.is_fetch_due(now.at)) channel_.fetch(Fetch{seen_});
  channel_.advance(now.at);
  return outbox_.take();
}

void ControllerOrders::follow(const server::FetchedCsiWork& fetched, Instant now) {
  channel_.fetch_by(std::exchange(seen_, fetched.index) != fetched.index ? now : now + kControllerPause);
  for (auto& [id, order] : orders_) {
    order.listed = std::ranges::count(fetched.work, id, &server::CsiWork::id) > 0;
    if (!order.listed && waits_.pending(id) && !waits_.in_call(id)) waits_.until(id, now);
  }
  for (const auto& work : fetched.work)
    if (orders_.try_emplace(work.id, Order{work}).second) waits_.call(work.id, work);
}

void ControllerOrders::on_reply(const Replied& in, Instant now) {
  if (channel_.take_fetched(in, now)) {
    if (in.result.ok()) follow(*in.as<server::FetchedCsiWork>(), now);
  } else if (const auto id = waits_.take_caller(in.call)) {
    auto report = in.as<server::ReportCsiWork>();
    if (!report.ok()) return waits_.until(*id, now + kControllerPause);  // its task may be restarting
    if (const auto& work = orders_.at(*id).work; !report->error.empty())
      LOG(log_, warn, "a request to a controller plugin failed", {"plugin", work.plugin_id},
          {"verb", to_word(work.verb)}, {"volume", work.volume.id}, {"error", report->error});
    report->id = *id;
    channel_.report(*id, std::move(*report));
  } else if (const auto sent = channel_.take_reported(in, now)) {
    if (!in.result.ok())
      LOG(log_, warn, "cannot report a controller plugin's result to the servers",
          {"error", in.result.error()});
    // A disk that stays attached cannot be used elsewhere.
    if (orders_.at(sent->order).work.verb == server::CsiVerb::detach &&
        !std::get<server::ReportCsiWork>(sent->request).error.empty())
      return waits_.until(sent->order, now + kDetachAgain);
    orders_.erase(sent->order);
  }
}

}  // namespace core::client::csi
