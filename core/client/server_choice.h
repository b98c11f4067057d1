// SPDX-License-Identifier: MPL-2.0
// Chooses the server that a client uses: the one that last proved that it can reach a leader.
//
//   Begun ─> ask ─> Answered, or Woke after a silence ─> ask the next ─> ... ─> verdict
//
// Each heartbeat or registration is a round. It goes to the server in use first. If that one fails, or is
// silent for a moment, the next one is asked as well, and the first to succeed is used from then on. The
// round does not wait for a failure: a server without a leader holds a request for 5 s and a hung one for
// ever, while the node has only the grace period left.
//
// Only the server in use gets more time, and is asked again: during an election no other would do better, and
// the new connections of all clients would slow the servers down when they can least afford it.
//
// The caller sends the requests, cancels those that are still open when a round ends or another one begins,
// and moves its watches to the server of the verdict.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/base/rng.h"
#include "core/base/time.h"

namespace core::client {

class ServerChoice {
 public:
  using Server = std::string;

  // Replaces a round that is under way.
  struct Begun {
    std::vector<Server> servers;  // the preferred one first
    Duration ttl{};               // of the last heartbeat; zero before the first
    Duration grace{};             // how late it may be; zero: unknown, or a lease depends on it
  };
  // REQUIRES: the server was asked in this round, and has not answered yet.
  struct Answered {
    Server server;
    Status status;
  };
  struct Woke {};
  // The order of preference has changed: the next round follows it, whichever server is in use.
  struct Reordered {};
  using Input = std::variant<Begun, Answered, Woke, Reordered>;

  struct Verdict {
    Status status;
    std::optional<Server> server;  // the one whose answer counts; none if no server has reached a leader
    bool repeated = false;         // the leader may have got the request more than once

    // The time until the next heartbeat, if the answer has this TTL.
    Duration next_beat(Duration ttl) const;
  };
  struct Output {
    std::optional<Server> ask = {};
    std::optional<Verdict> verdict = {};
  };

  explicit ServerChoice(Rng rng) : rng_(rng) {}

  [[nodiscard]] Output step(const Input& input, Instant now);
  std::optional<Instant> next_deadline() const;

  bool asking() const { return round_.has_value(); }
  const std::optional<Server>& in_use() const { return in_use_; }
  // The last round has found no server with a leader.
  bool lost() const { return lost_; }

 private:
  struct Round {
    std::vector<Server> unasked;
    std::map<Server, Instant> open;  // with the time at which each was asked
    Duration hedge_delay{};
    Instant next_at;
    Instant stays_until;  // with the server in use
    Error failure;
    bool worth_repeating = false;  // a server is running, and may have a leader soon
    bool repeated = false, has_failed = false;
  };
  Output on(const Begun& in, Instant now);
  Output on(const Answered& in, Instant now);
  Output on(Woke, Instant now);
  Output on(Reordered, Instant now);
  Output ask_next(Instant now);
  Output end(Status status, std::optional<Server> server);
  std::optional<Instant> give_up_at() const;

  Rng rng_;
  std::optional<Server> in_use_;
  Instant return_at_ = Instant::min();  // from then on, a round begins with the preferred server
  bool lost_ = false;
  std::optional<Round> round_;
};

// Whether another server might succeed with a request that has failed with this error.
bool blames_server(Errc code);

}  // namespace core::client
