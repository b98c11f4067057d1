// SPDX-License-Identifier: MPL-2.0
// The step function that reports the outcome of each run of lego to the servers. A certificate that is lost
// on the way counts against the CA's limit on duplicates, so a report is retried until the servers have it or
// have abandoned the order. After a restart of the agent it is sent again, which is harmless.
//
// Recent versions of lego do not end at a rate limit, but sleep for as long as the CA asks. So the output of
// a running lego is checked, and such an order is reported as failed.
#pragma once

#include <set>
#include <variant>

#include "core/base/id.h"
#include "core/client/orders/channel.h"

namespace core::client {

class OrderReports {
 public:
  // Reads what lego has left in the allocation's directory, and sends it. Answered by Unit.
  struct Send {
    AllocId alloc;
  };
  // Reads the output of a running lego. Answered by Checked.
  struct Check {
    AllocId alloc;
  };
  struct Checked {
    bool rate_limited = false;
  };
  using Request = std::variant<Send, Check>;
  using Replied = Reply<std::variant<Unit, Checked>>;

  enum class Stage { running, ended, unwanted };  // unwanted: stopped by the servers, or removed
  struct Seen {
    AllocId alloc;
    Stage stage = Stage::running;
  };
  struct Wake {};
  using Input = std::variant<Seen, Replied, Wake>;
  using Output = Calls<Request>;
  struct Now {
    Instant at;
    WallTime wall;
  };

  OrderReports() = default;
  OrderReports(const OrderReports&) = delete;
  OrderReports& operator=(const OrderReports&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const {
    return earlier(channel_.next_deadline(), checks_.next_deadline());
  }
  bool knows(const AllocId& alloc) const { return ended_.contains(alloc) || running_.contains(alloc); }

 private:
  void on_checked(const AllocId& alloc, bool rate_limited, Instant now);

  Outbox<Request> outbox_;
  OrderChannel<Request> channel_{outbox_, {{1s, 30s}, [](Errc) { return true; }}};
  std::set<AllocId> ended_;          // including those whose report was sent
  std::map<AllocId, bool> running_;  // whether the last check has found a rate limit
  Waits<AllocId, Request> checks_{outbox_};
};

}  // namespace core::client
