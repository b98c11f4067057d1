// SPDX-License-Identifier: MPL-2.0
// Fetches the orders of one subject, and sends the reports about them. Servers never call a node: its
// assignments have a stamp that changes with the orders, or a fetch blocks until they do.
//
// One fetch is under way at a time, so older orders never follow newer ones. Reports are sent one at a time,
// in their order; one that is to be repeated lets the others pass.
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
  };
  struct Options {
    Backoff retry;
    // Whether a report is sent again after this error. If not, it may be outdated: the orders are fetched
    // instead.
    bool (*repeats)(Errc) = [](Errc) { return false; };
  };

  OrderChannel(Outbox<Request>& outbox, Options options)
      : outbox_(outbox),
        repeats_(options.repeats),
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
    if (reporting_ != 0 && reports_.front().order == order) outbox_.cancel(std::exchange(reporting_, 0));
    std::erase_if(reports_, [&](const Report& one) { return one.order == order; });
  }
  const std::deque<Report>& reports() const { return reports_; }
  // The report that the reply has ended, whether the servers have taken it or not.
  template <class Response>
  std::optional<Report> take_reported(const Reply<Response>& reply, Instant now) {
    if (reply.call != reporting_) return std::nullopt;
    reporting_ = 0;
    auto sent = std::move(reports_.front());
    reports_.pop_front();
    if (reply.result.ok()) {
      report_retry_.reset();
    } else if (repeats_(reply.result.error().code)) {
      report_at_ = now + report_retry_.next();
      reports_.push_back(std::move(sent));
      return std::nullopt;
    } else {
      fetch_by(now + report_retry_.next());
    }
    return sent;
  }

  void advance(Instant now) {
    if (has_unsent() && report_at_ <= now) reporting_ = outbox_.call(reports_.front().request);
  }
  std::optional<Instant> next_deadline() const {
    return earlier(fetching_ == 0 ? fetch_at_ : std::nullopt,
                   has_unsent() ? std::optional(report_at_) : std::nullopt);
  }

 private:
  bool has_unsent() const { return reporting_ == 0 && !reports_.empty(); }

  Outbox<Request>& outbox_;
  bool (*repeats_)(Errc);
  Backoff fetch_retry_, report_retry_;
  CallId fetching_ = 0, reporting_ = 0;
  std::optional<Instant> fetch_at_;
  bool fetched_ = false;
  Instant report_at_ = Instant::min();
  std::deque<Report> reports_;  // the first may be under way
};

}  // namespace core::client
