// SPDX-License-Identifier: MPL-2.0
// The settings that `cluster init` and `cluster join` choose for a machine, and its configuration file.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/features/network/probe.h"
#include "cli/call.h"
#include "core/features/machines/membership/enrollment.h"

namespace cli::enroll {

struct Machine {
  std::string name, region, datacenter;
  std::string ip, interface;  // the interface is empty if a NAT holds the address
  std::uint16_t port = 0;     // of HTTP; RPC and gossip have the next two
  bool client = true;
  bool bootstraps = false;  // the server bootstraps a cluster when it starts without data
  std::string authority, certificate, key;
  std::optional<core::server::ServerSecrets> server;
  std::vector<std::string> rpc, gossip;  // of the other servers
  std::vector<std::string> servers;      // their HTTP addresses, for the context
  std::vector<std::string> alt_names;    // for the certificate of a server

  std::string address() const { return core::join_host_port(ip, port); }
  // 4653 with the default HTTP port. Consul uses the usual DNS port 8600, and `nomad login` listens on 4649.
  int dns_port() const { return port + 7; }
};

// The flags of both commands, after `others`.
std::vector<Flag> with_machine_flags(std::vector<Flag> others);
// Chooses the name, datacenter, address and ports; the ports must be free. If the machine has several
// addresses, it takes the one that routes to `toward`, the IP address of a server. `toward` is empty if there
// is no server yet.
core::Result<Machine> choose_machine(const Call& call, bool server, const std::string& toward);

std::string configuration_text(const Machine& machine, const std::string& data_dir,
                               const std::string& tls_dir);

// The name under which the user's context for the cluster of this CA is stored.
core::Result<std::string> context_name(const std::string& authority);
// The path of the file in which that context is stored.
std::string own_contexts(const Call& call);
// Stores the context as the current one, also for the user who called sudo. An empty token keeps a stored
// one.
core::Status store_context(const Call& call, const Machine& machine, const std::string& address,
                           const std::string& token);
// A client for the machine's own agent.
core::Result<Api> own_api(const Machine& machine, const std::string& token);

}  // namespace cli::enroll
