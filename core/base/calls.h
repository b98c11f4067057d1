// SPDX-License-Identifier: MPL-2.0
// How a step function has I/O done. It puts requests into its Outbox; the driver carries each out and feeds
// its Reply to a later step. Every call is answered exactly once, unless it is cancelled.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/base/result.h"

namespace core {

using CallId = std::uint64_t;

template <class Request>
struct Call {
  CallId id = 0;
  Request request;
};

// `Response` is a variant; each kind of request names the alternative that answers it.
template <class Response>
struct Reply {
  CallId call = 0;
  Result<Response> result;

  template <class T>
  Result<T> as() const {
    if (!result.ok()) return result.error();
    ASSERT(std::holds_alternative<T>(*result));
    return std::get<T>(*result);
  }
};

template <class Request>
struct Calls {
  std::vector<Call<Request>> started;
  std::vector<CallId> cancelled;  // after `started`; the driver may stop them, and their replies are ignored
};

template <class Request>
class Outbox {
 public:
  CallId call(Request request) {
    calls_.started.push_back({++last_, std::move(request)});
    return last_;
  }
  void cancel(CallId call) { calls_.cancelled.push_back(call); }
  Calls<Request> take() { return std::exchange(calls_, {}); }

 private:
  CallId last_ = 0;
  Calls<Request> calls_;
};

// The pending wait of each entry of a state machine: the reply to one call, or a time. A new wait replaces
// the entry's previous one, so a late reply never reaches a state that did not ask for it.
template <class Key, class Request>
class Waits {
 public:
  explicit Waits(Outbox<Request>& outbox) : outbox_(outbox) {}

  void call(const Key& key, Request request) {
    clear(key);
    const auto id = outbox_.call(std::move(request));
    calls_.emplace(key, id);
    callers_.emplace(id, key);
  }
  void until(const Key& key, Instant at) {
    clear(key);
    deadlines_.set(key, at);
  }
  void clear(const Key& key) {
    deadlines_.erase(key);
    if (const auto call = calls_.extract(key)) {
      outbox_.cancel(call.mapped());
      callers_.erase(call.mapped());
    }
  }

  // The entry that waited for this call, which no longer does; empty if there is none.
  std::optional<Key> take_caller(CallId call) {
    auto caller = callers_.extract(call);
    if (!caller) return std::nullopt;
    calls_.erase(caller.mapped());
    return std::move(caller.mapped());
  }
  std::vector<Key> take_due(Instant now) { return deadlines_.take_due(now); }
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  bool in_call(const Key& key) const { return calls_.contains(key); }
  bool pending(const Key& key) const { return in_call(key) || deadlines_.find(key); }
  bool empty() const { return calls_.empty() && deadlines_.empty(); }

 private:
  Outbox<Request>& outbox_;
  std::map<Key, CallId> calls_;
  std::map<CallId, Key> callers_;
  Deadlines<Key> deadlines_;
};

// Combines lambdas into one visitor for std::visit.
template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};
template <class... Cases>
Overloaded(Cases...) -> Overloaded<Cases...>;

}  // namespace core
