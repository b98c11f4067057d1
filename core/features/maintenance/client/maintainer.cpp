// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/client/maintainer.h"

#include <algorithm>

namespace core::maintenance {
namespace {

constexpr Duration kConnectedLooksApart = 250ms, kAskAfterFailure = 1s, kAskOldServers = 30s;
constexpr Duration kAskAtLeastEvery = 2min;
// An agent ends its own trial. Only one that hangs is killed, this much later.
constexpr Duration kOrderlyRetreatTakes = 10s;
// Visitors who have just connected still have to send their requests.
constexpr Duration kRequestsArriveWithin = 2s, kProxyEndsWithin = 2min;
constexpr std::size_t kFailureBytesMax = 1000;

// Programs name the cause last.
std::string shortened(const std::string& text) {
  return text.size() <= kFailureBytesMax ? text
                                         : text.substr(0, kFailureBytesMax / 2) + " ... " +
                                               text.substr(text.size() - kFailureBytesMax / 2);
}

std::string printable(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return text;
}

}  // namespace

MachineStatus status_of(const Host& host) {
  const auto& journal = host.journal;
  auto out = host.facts;
  out.procedure = journal.procedure;
  out.attempt = journal.attempt;
  out.next_release = journal.next_release;
  out.phase = host.runs_next            ? Phase::on_trial
              : host.has_next           ? Phase::prepared
              : journal.attempt.empty() ? Phase::none
                                        : Phase::installed;
  out.failed_order = journal.failed_order;
  out.failure = journal.failure;
  if (journal.trial > Duration::zero() && out.phase == Phase::prepared && out.failed_order.empty()) {
    out.failed_order = Order::id_of(journal.attempt, Verb::start);
    out.failure = "its new agent has ended or did not reach the servers, and the old one runs again" +
                  (host.last_words.empty() ? "" : ". The new one said: " + host.last_words);
  }
  out.failure = printable(shortened(out.failure));
  return out;
}

Maintainer::Output Maintainer::step(const Input& input, Now now) {
  if (const auto* reply = std::get_if<Replied>(&input)) on_reply(*reply, now.at);
  if (std::holds_alternative<Changed>(input)) due_ = now.at;
  if (requests_.empty() && due_ && *due_ <= now.at) {
    due_.reset();
    order_.reset();
    requests_.emplace_back(Observe{});
  }
  if (!requests_.empty() && !std::exchange(calling_, true)) outbox_.call(requests_.front());
  return outbox_.take();
}

void Maintainer::on_reply(const Replied& reply, Instant now) {
  calling_ = false;
  const auto request = std::move(requests_.front());
  requests_.pop_front();
  if (std::holds_alternative<Reboot>(request) && !reply.result.ok() &&
      reply.result.error().code == Errc::busy)
    rebooting_.clear();
  if (!reply.result.ok()) return on_failure(reply.result.error(), now);
  if (std::holds_alternative<Observe>(request)) return on_host(*reply.as<Host>(), now);
  if (std::holds_alternative<AskOrder>(request)) return on_order(*reply.as<Order>(), now);
  if (const auto* save = std::get_if<Save>(&request)) host_.journal = save->journal;
  if (std::holds_alternative<Prepare>(request))
    requests_.emplace_back(Save{with_attempt(*reply.as<std::string>())});
  const auto* close = std::get_if<CloseProxy>(&request);
  if (requests_.empty()) due_ = close != nullptr && close->time > 0s ? now + kRequestsArriveWithin : now;
}

void Maintainer::on_host(Host host, Instant now) {
  host_ = std::move(host);
  first_look_ = first_look_.value_or(now);
  if (host_.runs_next && (!host_.allowed || now - *first_look_ >= host_.journal.trial))
    return void(requests_.emplace_back(Restart{}));
  if (!host_.allowed && !host_.announced) return;
  if (!host_.connected)
    due_ = due_.value_or(now + kConnectedLooksApart);
  else if (host_.allowed)
    requests_.emplace_back(AskOrder{});
  else
    requests_ = {Report{host_.facts, false}, NoteAnnounced{false}};
}

// An order counts only for the status that it was made for.
void Maintainer::on_order(const Order& order, Instant now) {
  auto status = status_of(host_);
  // A reboot would leave packages half installed. The proxy stays open while it waits.
  const bool waits = order.verb == Verb::reboot && host_.installs_packages && rebooting_ != order.id();
  status.awaits_packages = waits && order.level >= kLevel7;
  if (!closing_.empty() && (closing_ != order.id() || closing_ == status.failed_order || waits)) {
    closing_.clear();
    return void(requests_.emplace_back(CloseProxy{}));
  }
  if (order.known != status.digest())
    requests_ = {Report{status}};
  else if (host_.announced && order.id() != status.failed_order && !due_ && !waits)
    follow(order);
  if (!host_.announced) requests_.emplace_back(NoteAnnounced{});
  if (requests_.empty())
    due_ = due_.value_or(now + std::clamp(order.ask_again, kConnectedLooksApart, kAskAtLeastEvery));
}

void Maintainer::on_failure(const Error& error, Instant now) {
  requests_.clear();
  due_ = now + (error.code == Errc::unsupported || error.code == Errc::rejected ? kAskOldServers
                                                                                : kAskAfterFailure);
  const auto order = std::exchange(order_, std::nullopt);
  if (!order || error.code == Errc::busy) return;
  auto journal = host_.journal;
  journal.failed_order = order->id();
  journal.failure = printable(shortened(error.detail));
  requests_.emplace_back(Save{std::move(journal)});
}

Journal Maintainer::with_attempt(std::string next_release) const {
  return {order_->procedure, order_->attempt, order_->file.package, std::move(next_release)};
}

void Maintainer::follow(const Order& order) {
  order_ = order;
  auto journal = host_.journal;
  switch (order.verb) {
    case Verb::none:
      return;
    case Verb::prepare:
      // The previous program of another procedure is not the one to which this one would return.
      if (journal.procedure != order.procedure) requests_.emplace_back(DeletePrograms{});
      requests_.emplace_back(Save{{.procedure = order.procedure}});
      return void(requests_.emplace_back(Prepare{order.file, order.level}));
    case Verb::start:
      journal.trial = order.timeout;
      requests_ = {Save{std::move(journal)}, Restart{order.timeout + kOrderlyRetreatTakes}};
      return;
    case Verb::install:
      requests_ = {Install{}};
      return;
    case Verb::retreat:
      requests_ = {Restart{}};
      return;
    case Verb::undo:
      requests_ = {RestorePrevious{}, Save{}, Restart{}};
      return;
    case Verb::finish:
    case Verb::discard:
      if (order.verb == Verb::finish && journal.package) requests_.emplace_back(InstallPackage{});
      requests_.emplace_back(DeletePrograms{});
      return void(requests_.emplace_back(Save{}));
    case Verb::reboot:
      if (std::exchange(closing_, order.id()) != order.id())
        requests_ = {CloseProxy{kProxyEndsWithin}};
      else if (std::exchange(rebooting_, order.id()) != order.id())
        requests_ = {Reboot{}};
      return;
  }
}

}  // namespace core::maintenance
