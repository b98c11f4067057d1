// SPDX-License-Identifier: MPL-2.0
// The step function for the servers' orders to the controller plugins of this node. They are fetched while
// the node has such a plugin. Each is carried out once at a time, and its result is sent until a server has
// received it.
#pragma once

#include <map>
#include <string>
#include <variant>

#include "core/base/log.h"
#include "core/client/io.h"
#include "core/client/orders/channel.h"
#include "core/server/commands/csi_api.h"

namespace core::client::csi {

class ControllerOrders {
 public:
  // Answered by FetchedCsiWork. A CsiWork is answered by its report, or by an error if its plugin is not
  // healthy; a report by Unit.
  struct Fetch {
    Index seen;
  };
  using Request = std::variant<Fetch, server::CsiWork, server::ReportCsiWork>;
  using Replied = Reply<std::variant<server::FetchedCsiWork, server::ReportCsiWork, Unit>>;
  struct PluginsChanged {
    bool any = false;  // the node has a healthy controller plugin
  };
  using Input = std::variant<PluginsChanged, Replied, Woke>;
  using Output = Calls<Request>;
  using Wake = Woke;

  explicit ControllerOrders(Logger logger);
  ControllerOrders(const ControllerOrders&) = delete;
  ControllerOrders& operator=(const ControllerOrders&) = delete;

  [[nodiscard]] Output step(const Input& input, Now now);
  std::optional<Instant> next_deadline() const {
    return earlier(waits_.next_deadline(), channel_.next_deadline());
  }

 private:
  struct Order {
    server::CsiWork work;
    bool listed = true;  // in the servers' last answer
  };

  void on_reply(const Replied& in, Instant now);
  void follow(const server::FetchedCsiWork& fetched, Instant now);

  Logger log_;
  Outbox<Request> outbox_;
  Waits<std::string, Request> waits_{outbox_};
  OrderChannel<Request> channel_;
  bool has_plugin_ = false;
  Index seen_;
  std::map<std::string, Order> orders_;
};

}  // namespace core::client::csi
