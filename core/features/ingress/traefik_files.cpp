// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/traefik_files.h"

#include <format>

#include "core/base/text/join.h"
#include "core/features/ingress/header_aliases.h"
#include "core/features/ingress/router_table.h"
#include "core/usage/traffic.h"

namespace core::ingress {
namespace {

constexpr const char* kTraefikSettings = R"(global:
  checkNewVersion: false
  sendAnonymousUsage: false
log:
  noColor: true
providers:
  providersThrottleDuration: 100ms
  file:
    directory: '{{ env "NOMAD_SECRETS_DIR" }}/dynamic'
entryPoints:
)";

constexpr std::array kLoggedFields{"ClientHost",       "RequestMethod",         "RequestHost",
                                   "DownstreamStatus", "DownstreamContentSize", "Duration",
                                   "RouterName",       "ServiceAddr",           "ClientPort"};

}  // namespace

std::string static_config(const ProxySettings& settings, const std::map<std::string, std::int64_t>& ports) {
  std::string out = kTraefikSettings;
  for (const auto& [name, port] : ports) {
    out += std::format(
        "  {}:\n    address: ':{}'\n    transport: {{ respondingTimeouts: {{ readTimeout: {} }} }}\n", name,
        port, format_duration(settings.read_timeout));
    // Not for TCP ports: Traefik would wait for a PROXY header even if the protocol's server speaks first.
    for (const auto& [key, ranges] :
         {std::pair{"forwardedHeaders", settings.trusted}, {"proxyProtocol", settings.proxy_protocol}})
      if (!ranges.empty() && name != "tcp")
        out += std::format("    {}: {{ trustedIPs: {} }}\n", key, to_json(ranges));
  }
  return out;
}

std::string observing_config(const ProxySettings& settings) {
  auto out = std::format(R"(  {0}:
    address: '127.0.0.1:{{{{ env "NOMAD_PORT_{0}" }}}}'
api: {{ dashboard: false }}
ping: {{ manualRouting: true }}
metrics:
  prometheus:
    entryPoint: {0}
    addEntryPointsLabels: false
    addServicesLabels: false
    addRoutersLabels: true
    buckets: [{1}]
)",
                         kMetricsPort, join(usage::kLatencyBounds, ", "));
  if (settings.access_log == AccessLog::off) return out;
  out += "accessLog:\n  format: json\n  bufferingSize: 256\n  fields:\n    defaultMode: drop\n    names:\n";
  for (const char* field : kLoggedFields) out += std::format("      {}: keep\n", field);
  // Content-Length shows that an answer has broken off, and ClientPort that redirects run in a loop.
  return out + (settings.access_log == AccessLog::queries
                    ? "      RequestPath: keep\n    headers: { names: { Content-Length: keep } }\n"
                    : "    headers: { names: { X-Replaced-Path: keep, Content-Length: keep } }\n");
}

// Exposes only the list of routers. The rest of Traefik's API would show password hashes to every user of the
// node.
std::string own_routes() {
  ConfigTree tree;
  const auto add = [&](const std::string& entry, const std::string& rule, const char* service) {
    const auto key = "http.routers._own_" + entry;
    tree.set(key + ".rule", rule);
    tree.set(key + ".priority", std::to_string(kOwnPriority));
    tree.set(key + ".service", service);
    tree.set(key + ".entrypoints", std::vector{entry});
    if (entry == "websecure") tree.switch_on(key + ".tls");
  };
  for (const char* entry : {"web", "websecure"})
    add(entry, std::format("Path(`{}`)", kHealthPath), "ping@internal");
  add(kMetricsPort, "Path(`/api/http/routers`)", "api@internal");
  return tree.text();
}

}  // namespace core::ingress
