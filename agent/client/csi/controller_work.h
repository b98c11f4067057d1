// SPDX-License-Identifier: MPL-2.0
// Carries out core::client::csi::ControllerOrders.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/csi/calls.h"
#include "agent/client/csi/servers.h"
#include "core/client/csi/controller.h"
#include "net/uv/step_driver.h"

namespace agent::client::csi {

class ControllerWork {
 public:
  // Returns the socket of a healthy controller plugin.
  using Socket = std::function<std::optional<std::string>(const std::string& plugin)>;
  // `servers` must outlive the object.
  ControllerWork(net::uv::Loop& loop, Servers& servers, Socket socket, core::Logger logger);

  // Call when plugins have changed. `any`: this node has a healthy controller plugin.
  void plugins_changed(bool any) { orders_.tell(Orders::PluginsChanged{any}); }

 private:
  using Orders = core::client::csi::ControllerOrders;

  void start(core::CallId call, const Orders::Request& request);
  void call_plugin(core::CallId call, const core::server::CsiWork& work);

  net::uv::Loop& loop_;
  Servers& servers_;
  Socket socket_;
  std::map<core::CallId, std::shared_ptr<Calls>> calls_;
  net::uv::StepDriver<Orders> orders_;
};

// Makes the plugin call for one request. `done` gets the report, without its id.
void do_work(Calls& plugin, const core::server::CsiWork& work,
             std::function<void(core::server::ReportCsiWork)> done, bool can_attach_read_only = true);

}  // namespace agent::client::csi
