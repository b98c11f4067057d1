// SPDX-License-Identifier: MPL-2.0
#include "core/client/host/program_trials.h"

#include <fmt/format.h>

#include "core/features/network/client/names/cluster_rules.h"
#include "core/features/network/model/cluster_network.h"
#include "core/features/network/model/routes.h"
#include "core/features/volumes/client/backups/restic.h"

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

}  // namespace

Status ProgramTrial::judge(int exit_code, std::string_view output) const {
  if (exit_code == 0 && (accepts == nullptr || accepts(output))) return Unit{};
  const auto said = output.substr(0, output.find('\n'));
  return Error{Errc::unsupported, fmt::format("{}, but {} {}", need, command.front(),
                                              said.empty() ? fmt::format("ends with code {}", exit_code)
                                                           : fmt::format("says: {}", said))};
}

std::vector<ProgramTrial> program_trials(bool as_root) {
  std::vector<ProgramTrial> out{
      {{"git", "--version"}, "Git artifacts need git"},
      {{"restic", "version"},
       "backups of volumes need restic 0.14 or later, as from restic.net",
       "",
       [](std::string_view output) { return backups::restic_has_sparse(output).ok(); }}};
  if (!as_root) return out;
  // With --check the kernel tries the rules too, and then drops them.
  out.push_back({{"nft", "--check", "-f", "-"},
                 "the networks of tasks need nft 1.0.2 or later and a kernel with nftables",
                 sample_table()});
  out.push_back({{"wireguard-go", "--version"}, "tunnels need wireguard-go if the kernel has no WireGuard"});
  for (const char* runtime : {"crun", "runc"})
    out.push_back({{runtime, "--version"}, "containers need an OCI runtime"});
  return out;
}

}  // namespace core::client
