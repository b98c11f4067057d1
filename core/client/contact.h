// SPDX-License-Identifier: MPL-2.0
// Keeps this node registered: registers until it succeeds, then sends heartbeats within the time that the
// servers allow, and registers again when they have forgotten this node or it has changed.
#pragma once

#include <optional>
#include <vector>

#include "core/base/rng.h"
#include "core/client/io.h"

namespace core::client {

class Contact {
 public:
  explicit Contact(Rng rng) : rng_(rng) {}

  void on_registered(Duration ttl, Now now, std::vector<Request>& send);
  void on_register_failed(Now now);
  // Another machine holds this node. Nothing but registrations is sent until one of them succeeds.
  void on_duplicate(Now now);
  void on_heartbeat(Duration ttl, Now now);
  void on_heartbeat_failed(const Error& error, Now now, std::vector<Request>& send);
  // Register again soon; several changes in a short time lead to one registration.
  void on_node_changed(Now now);
  // Brings the next heartbeat forward, if it is planned for later.
  void beat_by(Instant latest);
  // Heartbeats carry this epoch from now on, and the next is sent at once.
  void on_settled(Index epoch, Now now);
  Index settled() const { return settled_; }
  void wake(Now now, std::vector<Request>& send);

  std::optional<Instant> next_deadline() const { return deadline_; }
  // The servers know this node.
  bool registered() const { return registered_; }
  // The servers have said that another machine holds this node.
  bool duplicate() const { return duplicate_; }
  // When a server last accepted a registration or heartbeat; nullopt if none has yet.
  std::optional<Instant> heard_at() const { return heard_at_; }
  // The time from then until the next heartbeat.
  Duration ttl() const { return ttl_; }

 private:
  enum class Waiting { nothing, for_register, for_heartbeat };  // at most one request is out
  void send_register(Now now, std::vector<Request>& send);
  void note_copies(Now now);
  void send_heartbeat(std::vector<Request>& send);
  Duration after_failure(Now now);

  Rng rng_;
  Waiting waiting_ = Waiting::nothing;
  bool registered_ = false;
  bool stale_ = true;   // the servers do not have the node as it is now
  bool known_ = false;  // registered, and no server has denied it since
  bool duplicate_ = false;
  Instant register_at_ = Instant::min();  // after a failed registration, the time of the next
  Index settled_, told_;                  // the second is that of the last heartbeat
  // A slow registration goes to several servers. One without a leader holds its copy, which may then replace
  // a newer registration.
  struct Copies {
    Instant sent, until;
  };
  std::optional<Copies> copies_;
  Instant register_sent_, changed_at_ = Instant::min();
  Duration ttl_{};
  std::optional<Instant> heard_at_;
  std::optional<Instant> deadline_ = Instant::min();
};

}  // namespace core::client
