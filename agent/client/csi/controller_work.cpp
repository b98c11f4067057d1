// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/controller_work.h"

#include <chrono>
#include <utility>

#include "agent/client/csi/messages.h"

namespace agent::client::csi {
namespace {

constexpr core::Duration kCapabilitiesTimeout = std::chrono::seconds(10);

}  // namespace

ControllerWork::ControllerWork(net::uv::Loop& loop, Servers& servers, Socket socket, core::Logger logger)
    : loop_(loop),
      servers_(servers),
      socket_(std::move(socket)),
      orders_(
          loop,
          [this](Orders::Output& calls) {
            for (const auto& call : calls.started) start(call.id, call.request);
          },
          std::move(logger)) {}

void ControllerWork::start(core::CallId call, const Orders::Request& request) {
  if (const auto* fetch = std::get_if<Orders::Fetch>(&request))
    servers_.fetch_work(fetch->seen, orders_.reply_to<Orders::Replied>(call));
  else if (const auto* report = std::get_if<core::server::ReportCsiWork>(&request))
    servers_.report(*report, orders_.reply_to<Orders::Replied>(call));
  else
    call_plugin(call, std::get<core::server::CsiWork>(request));
}

void ControllerWork::call_plugin(core::CallId call, const core::server::CsiWork& work) {
  const auto socket = socket_(work.plugin_id);
  if (!socket)
    return orders_.tell(
        Orders::Replied{call, core::Error{core::Errc::unavailable, "the plugin is not healthy"}});
  auto& plugin = *(calls_[call] = std::make_shared<Calls>(loop_, *socket));
  const auto done = [this, call](core::server::ReportCsiWork outcome) {
    loop_.defer([running = calls_.extract(call).mapped()] {});  // it is executing this callback
    orders_.tell(Orders::Replied{call, {std::move(outcome)}});
  };
  if (work.verb != core::server::CsiVerb::attach || work.claim.write) return do_work(plugin, work, done);
  // The specification forbids `readonly` for a plugin without that capability. The mount is read-only anyway.
  plugin.ask(ControllerGetCapabilities{}, kCapabilitiesTimeout,
             [&plugin, work, done](const core::Result<Capabilities<ControllerCan>>& can) {
               do_work(plugin, work, done, can.ok() && can->has(ControllerCan::publish_read_only));
             });
}

}  // namespace agent::client::csi
