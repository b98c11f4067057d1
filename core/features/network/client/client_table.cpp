// SPDX-License-Identifier: MPL-2.0
// What the cluster network adds to the decisions of a client.
#include "core/client/feature_table.h"
#include "core/features/network/client/names/cluster_rules.h"
#include "core/features/network/client/names/routed_drains.h"
#include "core/features/network/model/cluster_network.h"
#include "core/features/network/model/routes.h"

namespace core::client {
namespace {

// The table of a node with one group in the cluster network, which has a name and published ports.
std::string sample_table() {
  const auto range = model::usual_ranges().front();
  firewall::ClusterRules rules{
      .site = {range, model::service_range(range), model::subnet_at(range, 0), "nomad-trial", 4649},
      .dns_port = 4653};
  const auto group = rules.site.address() + 1;
  rules.groups[group] = {{{"trial", {80}}}, {80}};
  rules.members = rules.audiences["trial"] = {group};
  rules.backends[rules.site.services.first] = {group};
  const firewall::Settings settings{.table = "nomad-trial"};
  const firewall::Endpoint endpoint{.id = "trial",
                                    .origin = firewall::Endpoint::Origin::cluster,
                                    .address = {model::ipv4_text(group), ""},
                                    .ports = {{8080, 80, "tcp", "", 2}}};
  return table_changes(settings, nullptr, table_of(settings, {endpoint}, {true, true}, cluster_part(rules)));
}

void add_network_trials(bool as_root, std::vector<ProgramTrial>& trials) {
  if (!as_root) return;
  // With --check the kernel tries the rules too, and then drops them.
  trials.push_back({{"nft", "--check", "-f", "-"},
                    "the networks of tasks need nft 1.0.2 or later and a kernel with nftables",
                    sample_table()});
  trials.push_back(
      {{"wireguard-go", "--version"}, "tunnels need wireguard-go if the kernel has no WireGuard"});
}

}  // namespace
}  // namespace core::client

namespace core {

extern const client::FeatureTable kNetworkClientTable{
    .add_program_trials = client::add_network_trials,
    .drains_requests = client::names::drains_for_ingress,
};

}  // namespace core
