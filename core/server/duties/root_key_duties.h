// SPDX-License-Identifier: MPL-2.0
// The step function for the upkeep of root keys. Every server fetches the wrapping keys that it lacks ahead
// of time, while the servers that have them are still there. The leader rotates the root key every 30 days,
// and encrypts variables again whose key an operator has retired.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <variant>

#include "core/base/backoff.h"
#include "core/base/calls.h"
#include "core/base/log.h"
#include "core/model/view.h"

namespace core::server {

class RootKeyDuties {
 public:
  // All requests are answered by Unit.
  struct FetchWrappingKeys {};
  struct Rotate {};
  // Writes the variable with the active key. Errc::corrupt: it cannot be decrypted; conflict: it has changed.
  struct Reencrypt {
    model::VariablePtr variable;
  };
  using Request = std::variant<FetchWrappingKeys, Rotate, Reencrypt>;
  using Replied = core::Reply<std::variant<Unit>>;

  // The root keys or the leader have changed. Also the first input.
  struct Changed {};
  struct Wake {};
  using Input = std::variant<Changed, Replied, Wake>;
  using Output = Calls<Request>;
  struct Now {
    Instant at;
    WallTime wall;
  };

  struct ServerState {
    std::shared_ptr<const model::StateView> view;
    std::set<std::string> readable;  // ids of the root keys that this server can open
    bool leads = false;
  };
  RootKeyDuties(std::function<ServerState()> observe, Logger logger)
      : observe_(std::move(observe)), log_(std::move(logger)), waits_(outbox_) {}
  RootKeyDuties(const RootKeyDuties&) = delete;
  RootKeyDuties& operator=(const RootKeyDuties&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }

 private:
  enum class Duty { review, fetch, rotate, reencrypt };

  void review(Now now);
  void review_within(Duration delay, Now now);
  void on_reply(const Replied& reply, Now now);
  void on_reencrypted(const Result<std::variant<Unit>>& result, Now now);

  std::function<ServerState()> observe_;
  Logger log_;
  Outbox<Request> outbox_;
  Waits<Duty, Request> waits_;
  Instant review_at_;
  Backoff fetch_retry_{2s, 10min}, write_retry_{1s, 10min};
  std::deque<model::VariablePtr> to_reencrypt_;  // the first is in flight
  std::set<Index> undecryptable_;                // by modify_index: they are logged once, and then skipped
};

}  // namespace core::server
