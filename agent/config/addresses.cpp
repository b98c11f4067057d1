// SPDX-License-Identifier: MPL-2.0
#include "agent/config/addresses.h"

#include <algorithm>
#include <array>
#include <optional>

#include "agent/addresses/network.h"
#include "agent/addresses/template.h"
#include "net/uv/address.h"

namespace agent::config {
namespace {

using core::Status;

Texts words(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  Texts out;
  for (auto begin = text.find_first_not_of(kBlanks); begin != text.npos;
       begin = text.find_first_not_of(kBlanks)) {
    text.remove_prefix(begin);
    const auto end = std::min(text.find_first_of(kBlanks), text.size());
    out.emplace_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return out;
}

class Resolver {
 public:
  explicit Resolver(const std::function<addresses::Host()>& host) : ask_(host) {}

  Status resolve(const std::string& name, std::string& text) {
    if (!addresses::is_template(text)) return core::ok_status();
    if (!host_) host_ = ask_();
    const auto rendered = addresses::render(text, *host_);
    if (!rendered.ok()) return core::within(name + " = \"" + text + "\"", rendered.error());
    const auto found = words(*rendered);
    if (found.empty()) return core::invalid(name + ": " + text + " matches no address on this host");
    if (found.size() > 1)
      return core::invalid(name + ": " + text + " matches " + *rendered +
                           ", but exactly one address is needed");
    text = found.front();
    return core::ok_status();
  }

 private:
  const std::function<addresses::Host()>& ask_;
  std::optional<addresses::Host> host_;
};

bool is_wildcard(const std::string& host) {
  const auto network = addresses::parse_network(host);
  return network && network->address == 0;
}

Status complete_advertised(const std::string& name, std::string& text, std::int64_t port) {
  if (text.empty()) return core::ok_status();
  const auto address = net::uv::parse_host_port(text, static_cast<std::uint16_t>(port));
  if (!address.ok()) return core::within(name, address.error());
  if (is_wildcard(address->host))
    return core::invalid(
        name + " = \"" + text +
        "\" is not an address that others can reach: set an address of this host, or remove the setting");
  text = net::uv::join_host_port(address->host, address->port);
  return core::ok_status();
}

}  // namespace

Status resolve_addresses(Config& c, const std::function<addresses::Host()>& host) {
  Resolver resolver(host);
  for (auto* own : {&c.telemetry.statsd_address, &c.telemetry.statsite_address, &c.consul.address})
    if (own->starts_with(':')) own->insert(0, "127.0.0.1");
  TRY(resolver.resolve("bind_addr", c.bind_addr));
  TRY(resolver.resolve("client.network_interface", c.client.network_interface));
  TRY(resolver.resolve("client.service_address", c.client.service_address));
  if (const auto& ip = c.client.service_address;
      !ip.empty() && (!net::uv::is_ip(ip) || ip == "0.0.0.0" || ip == "::"))
    return core::invalid("client.service_address " + core::quoted(ip) +
                         " must be an IP address, as in 10.0.0.7");
  struct One {
    const char* service;
    std::string Addresses::*address;
    std::int64_t port;
  };
  for (const auto& [service, address, port] :
       {One{"http", &Addresses::http, c.ports.http}, One{"rpc", &Addresses::rpc, c.ports.rpc},
        One{"serf", &Addresses::serf, c.ports.serf}}) {
    TRY(resolver.resolve(std::string("addresses.") + service, c.addresses.*address));
    TRY(resolver.resolve(std::string("advertise.") + service, c.advertise.*address));
    TRY(complete_advertised(std::string("advertise.") + service, c.advertise.*address, port));
  }
  return core::ok_status();
}

Status check_joined(const Config& c) {
  const std::array<std::pair<const char*, const Texts*>, 7> lists{
      {{"server.server_join.retry_join", &c.server.join.retry_join},
       {"server.server_join.start_join", &c.server.join.start_join},
       {"server.retry_join", &c.server.old_join.retry_join},
       {"server.start_join", &c.server.old_join.start_join},
       {"server.static_peers", &c.server.static_peers},
       {"client.server_join.retry_join", &c.client.join.retry_join},
       {"client.servers", &c.client.servers}}};
  for (const auto& [name, list] : lists) {
    for (const auto& text : *list) {
      if (text.find("provider=") != text.npos)
        return core::invalid(std::string(name) + ": \"" + text +
                             "\" uses cloud auto-join, which this release does not support: list the "
                             "servers' addresses, or use Consul to find them");
      const auto address = net::uv::parse_host_port(text, 1);
      if (!address.ok()) return core::within(name, address.error());
      if (address->host.empty() || address->host.find_first_of(" \t\r\n=/{}\"'") != text.npos)
        return core::invalid(std::string(name) + ": \"" + text +
                             "\" is not an address: a host is expected, with or without a port");
    }
  }
  return core::ok_status();
}

std::optional<std::string> open_http(const Config& c) {
  const auto& ip = c.addresses.http.empty() ? c.bind_addr : c.addresses.http;
  const auto bound = addresses::parse_network(ip);
  const bool only_here =
      bound ? (bound->ipv4() ? bound->address >> 24 == 127 : bound->address == 1) : ip == "localhost";
  if (only_here || c.acl.enabled || (c.tls.http && c.tls.verify_https_client)) return std::nullopt;
  return "whoever reaches the HTTP port (" + ip + ":" + std::to_string(c.ports.http) +
         ") can run any program on the cluster's clients and stop every job: keep strangers away from it, or "
         "set "
         "addresses.http = \"127.0.0.1\"";
}

}  // namespace agent::config
