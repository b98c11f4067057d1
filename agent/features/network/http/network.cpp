// SPDX-License-Identifier: MPL-2.0
// /v1/cluster/network: the state of the cluster network, and its switch. /v1/client/ports: whether a node
// could publish ports.
#include "agent/client/networks/group_networks.h"
#include "agent/features/network/client/mesh/host_links.h"
#include "agent/http/feature_table.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "core/features/network/server/network_command.h"
#include "core/features/network/server/network_status.h"
#include "core/model/network/checked_ports.h"

namespace agent::http {
namespace {

struct NetworkRequest {
  std::optional<bool> enabled;
  std::string range;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &NetworkRequest::enabled);
    visit("Range", &NetworkRequest::range);
  }
};

void read_network(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    view.ok() ? call.ok(core::to_json(cs::network_status(**view))) : call.fail(view.error());
  });
}

core::Status switch_network(const Call& call) {
  TRY(const auto request, body_as<NetworkRequest>(call));
  if (!request.enabled) return core::invalid("Enabled must be true or false");
  TRY(auto routes, client::mesh::host_routes());
  call.submit(cs::SwitchNetwork{*request.enabled, request.range, std::move(routes)},
              [call](const core::Result<cs::Answer>& answer) {
                answer.ok() ? read_network(call) : call.fail(answer.error());
              });
  return core::ok_status();
}

core::Status answer_port_check(const Call& call, OwnNode& own) {
  TRY(auto asked, body_as<core::model::PortsToCheck>(call));
  return own.files.submit(
      [ports = std::move(asked.ports)] { return client::check_ports_free(ports); },
      [call](const core::Status& free) {
        if (!free.ok() && free.error().code != core::Errc::in_use) return call.fail(free.error());
        call.ok(core::to_json(core::model::TakenPort{free.ok() ? "" : free.error().detail}));
      });
}

void check_node_ports(const Call& asked) {
  with_node(asked, [](const Call& call, OwnNode& own) {
    if (const auto begun = answer_port_check(call, own); !begun.ok()) call.fail(begun.error());
  });
}

constexpr Route kNetworkRoutes[] = {
    {"/v1/client/ports", kWrite, Right::submit_job, check_node_ports, "node_id", For::node},
    {"/v1/cluster/network", kGet, Right::node_read, read_network, "", For::server},
    {"/v1/cluster/network", kWrite, Right::operator_write, switch_network, "", For::server},
};

}  // namespace

extern const FeatureTable kNetworkHttpTable{.routes = kNetworkRoutes};

}  // namespace agent::http
