// SPDX-License-Identifier: MPL-2.0
// Empties the outbox of one ledger, one request at a time. Each message has its own retries, and waits only
// for earlier messages about the same problems. So a message that the receiver rejects does not block
// unrelated ones.
//
// A message is refused for good if the status says that its content is at fault, or if it keeps failing after
// the receiver has accepted another. Then it is halved to find the alert at fault, or dropped.
#pragma once

#include <functional>
#include <map>

#include "core/base/backoff.h"
#include "core/features/alerts/alert_io.h"

namespace core::server::alert {

class Courier {
 public:
  using MayPost = std::function<bool(const health::Message&)>;

  // The message to post now, or null. Its answer must be given to on_posted() before the next call.
  const health::Message* take(const health::Ledger& ledger, const MayPost& may_post, Instant now);
  // When take() may have a message, if its last call had none and the ledger has not changed.
  std::optional<Instant> retry_at() const { return retry_at_; }
  // `message` is empty for a repeat, which is in no ledger. Returns whether the ledger has changed.
  bool on_posted(const std::string& message, const Posted& answer, health::AlertFormat format,
                 health::Ledger& ledger, Instant now);
  // Splits a message if only some of its alerts have to wait for an earlier message that keeps failing.
  // Returns whether it has split one.
  bool untangle(health::Ledger& ledger) const;
  // The recipients of an e-mail that need it no more, although others still do.
  std::vector<std::string> reached(const std::string& message) const;
  // Makes all messages due at once, because the receiver may have changed.
  void hurry();
  // No request is sent before this time: the receiver has asked for a pause, or has just failed.
  Instant quiet_until() const { return quiet_until_; }

 private:
  struct Attempts {
    Backoff backoff{1s, 1min};
    Instant next{};
    bool overtaken = false;  // another message was accepted since this one first failed
    unsigned strikes = 0;    // failures since then
    std::vector<std::string> reached = {};
  };
  bool is_refused_for_good(const health::Message& message, const Posted& answer);
  bool can_halve(const health::Message& message) const;
  void give_up(std::size_t position, const std::string& error, health::Ledger& ledger);

  std::map<std::string, Attempts> failed_;  // by the id of the message
  Instant quiet_until_{};
  std::optional<Instant> retry_at_;
  unsigned halved_ = 0;  // since the receiver last accepted a message
};

}  // namespace core::server::alert
