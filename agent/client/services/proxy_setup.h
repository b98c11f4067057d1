// SPDX-License-Identifier: MPL-2.0
// Prepares the start of a service's proxy: creates Envoy's configuration with the program `consul`, once
// Consul knows the service, and sets the proxy's image from the node's metadata or from the version that
// Consul supports.
#pragma once

#include <string>
#include <vector>

#include "agent/client/services/consul_tokens.h"
#include "agent/client/task_start.h"
#include "agent/config/services.h"
#include "agent/discovery/http_service.h"

namespace agent::client::services {

// Socket to Consul's gRPC port, in the directory that the group's tasks share.
inline constexpr const char* kGrpcDirectory = "tmp";
inline constexpr const char* kGrpcSocket = "consul_grpc.sock";
inline constexpr const char* kHttpSocket = "consul_http.sock";  // the same for Consul's HTTP API

struct ProxySetupOptions {
  std::string program = "consul";
  std::string address;                                         // address of Consul's HTTP API
  std::vector<std::string> environment;                        // "KEY=value" for the program; never a token
  std::optional<discovery::HttpService::Options> consul = {};  // with the agent's token
  ConsulTokens* tokens = nullptr;  // null if Consul has no access control; must outlive the step
  core::Duration timeout = std::chrono::seconds(60), between = std::chrono::seconds(1);
};
ProxySetupOptions proxy_setup_options(const config::Consul& consul);

MakeStep set_up_proxies(net::uv::Loop& loop, ProxySetupOptions options);

}  // namespace agent::client::services
