// SPDX-License-Identifier: MPL-2.0
// Fetches the orders of one subject, and sends the reports about them. Servers never call a node: its
// assignments have a stamp that changes with the orders, or a fetch blocks until they do.
//
// One fetch is under way at a time, so older orders never follow newer ones. Reports do not wait for each
// other.
#pragma once

#include <algorithm>
#include <deque>
#include <string>

#include "core/base/backoff.h"
#include "core/base/calls.h"

namespace core::client {

// A part of a step function whose calls are of the type `Request`. Call advance() at the end of each step.
template <class Request>
class OrderChannel {
 public:
  struct Report {
    std::string order;
    Request request;
    CallId call = 0;
    Instant due = Instant::min();
  };
  struct Options {
    Backoff retry;
    // Whether a report is sent again after this error. If not, it may be outdated: the orders are fetched
    // instead.
    bool (*repeats)(Errc) = [](Errc) { return false; };
    bool in_order = false;  // one report at a time
  };

  OrderChannel(Outbox<Request>& outbox, Options options)
      : outbox_(outbox),
        repeats_(options.repeats),
        in_order_(options.in_order),
        fetch_retry_(options.retry),
        report_retry_(options.retry) {}

  // ---- orders ----

  void fetch_by(Instant at) { fetch_at_ = earlier(fetch_at_, at); }
  void cancel_fetch() { fetch_at_.reset(); }
  bool is_fetch_due(Instant now) const { return fetching_ == 0 && fetch_at_ && *fetch_at_ <= now; }
  void fetch(Request request) {
    ASSERT(fetching_ == 0);
    fetch_at_.reset();
    if (std::exchange(fetched_, false)) fetch_retry_.reset();
    fetch_rest(std::move(request));
  }
  // For orders that take a second request.
  void fetch_rest(Request request) { fetching_ = outbox_.call(std::move(request)); }
  // Whether the reply is that of the fetch. One that has failed is repeated.
  template <class Response>
  bool take_fetched(const Reply<Response>& reply, Instant now) {
    if (reply.call != fetching_) return false;
    fetching_ = 0;
    fetched_ = reply.result.ok();
    if (!fetched_) fetch_by(now + fetch_retry_.next());
    return true;
  }

  // ---- reports ----

  void report(std::string order, Request request) {
    reports_.push_back({std::move(order), std::move(request)});
  }
  void withdraw(const std::string& order) {
    for (const auto& one : reports_)
      if (one.order == order && one.call != 0) outbox_.cancel(one.call);
    std::erase_if(reports_, [&](const Report& one) { return one.order == order; });
  }
  const std::deque<Report>& reports() const { return reports_; }
  // The report that the reply has ended, whether the servers have taken it or not.
  template <class Response>
  std::optional<Report> take_reported(const Reply<Response>& reply, Instant now) {
    const auto found = std::ranges::find(reports_, reply.call, &Report::call);
    if (found == reports_.end()) return std::nullopt;
    if (!reply.result.ok() && repeats_(reply.result.error().code)) {
      found->call = 0;
      found->due = now + report_retry_.next();
      return std::nullopt;
    }
    reply.result.ok() ? report_retry_.reset() : fetch_by(now + report_retry_.next());
    auto sent = std::move(*found);
    reports_.erase(found);
    return sent;
  }

  void advance(Instant now) {
    for (auto& one : reports_)
      if (may_send(one) && one.due <= now) one.call = outbox_.call(one.request);
  }
  std::optional<Instant> next_deadline() const {
    auto next = fetching_ == 0 ? fetch_at_ : std::nullopt;
    for (const auto& one : reports_)
      if (may_send(one)) next = earlier(next, one.due);
    return next;
  }

 private:
  bool may_send(const Report& one) const {
    return one.call == 0 && (!in_order_ || &one == &reports_.front());
  }

  Outbox<Request>& outbox_;
  bool (*repeats_)(Errc);
  bool in_order_;
  Backoff fetch_retry_, report_retry_;
  CallId fetching_ = 0;
  std::optional<Instant> fetch_at_;
  bool fetched_ = false;
  std::deque<Report> reports_;
};

}  // namespace core::client
