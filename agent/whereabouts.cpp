// SPDX-License-Identifier: MPL-2.0
#include "agent/whereabouts.h"

#include <algorithm>
#include <array>
#include <utility>

#include "net/uv/address.h"
#include "net/uv/addresses/resolver.h"

namespace agent {
namespace {

struct Setting {
  const char* name;
  std::string config::Addresses::*which;
  std::int64_t config::Ports::*port;
};
constexpr std::array<Setting, 3> kSettings{{{"http", &config::Addresses::http, &config::Ports::http},
                                            {"rpc", &config::Addresses::rpc, &config::Ports::rpc},
                                            {"serf", &config::Addresses::serf, &config::Ports::serf}}};

const std::string& bound(const config::Config& config, const Setting& setting) {
  const auto& specific = config.addresses.*setting.which;
  return specific.empty() ? config.bind_addr : specific;
}

// The first address of a name that is of the same family as `beside`, else its first address.
core::Result<std::string> numeric(const std::string& host, const std::string& beside) {
  if (net::uv::is_ip(host)) return host;
  TRY(const auto found, net::uv::resolve_now({host, 0}));
  const auto is_v6 = [](const std::string& ip) { return ip.find(':') != std::string::npos; };
  const auto same = std::find_if(found.begin(), found.end(),
                                 [&](const auto& address) { return is_v6(address.ip) == is_v6(beside); });
  return same == found.end() ? found.front().ip : same->ip;
}

core::Status normalize_bound(const char* name, std::string& text) {
  if (text.empty()) return core::ok_status();
  auto host = net::uv::parse_host_port(text, 0);
  if (!host.ok() || host->port != 0)
    return core::Error{core::Errc::invalid,
                       std::string(name) + ": \"" + text + "\" is not an address without a port"};
  auto ip = numeric(host->host, "127.0.0.1");
  if (!ip.ok()) return core::within(name, std::move(ip).error());
  text = std::move(*ip);
  return core::ok_status();
}

core::Status normalize_advertised(const config::Config& config, const Setting& setting, std::string& text) {
  if (text.empty()) return core::ok_status();
  const auto where = std::string("advertise.") + setting.name;
  auto host = net::uv::parse_host_port(text, static_cast<std::uint16_t>(config.ports.*setting.port));
  if (!host.ok()) return core::within(where, std::move(host).error());
  if (setting.which == &config::Addresses::serf) {
    auto ip = numeric(host->host, bound(config, setting));
    if (!ip.ok()) return core::within(where, std::move(ip).error());
    host->host = std::move(*ip);
  }
  text = net::uv::join_host_port(host->host, host->port);
  return core::ok_status();
}

}  // namespace

core::Status normalize_addresses(config::Config& config) {
  TRY(normalize_bound("bind_addr", config.bind_addr));
  for (const auto& setting : kSettings)
    TRY(normalize_bound((std::string("addresses.") + setting.name).c_str(), config.addresses.*setting.which));
  for (const auto& setting : kSettings)
    TRY(normalize_advertised(config, setting, config.advertise.*setting.which));
  return core::ok_status();
}

Whereabouts::Whereabouts(net::uv::Loop& loop, const config::Config& config, OnMoved on_moved,
                         core::Logger logger)
    : on_moved_(std::move(on_moved)), log_(std::move(logger)), addresses_(config.advertise) {
  for (const auto& setting : kSettings) {
    auto& address = addresses_.*setting.which;
    if (!address.empty()) continue;
    const auto& ip = bound(config, setting);
    const auto port = static_cast<std::uint16_t>(config.ports.*setting.port);
    if (!net::uv::is_wildcard(ip)) {
      address = net::uv::join_host_port(ip, port);
      continue;
    }
    const auto best = best_
                          .try_emplace(
                              ip, loop, [ip] { return net::uv::reachable(ip); }, [this, ip] { moved(ip); })
                          .first;
    address = net::uv::join_host_port(best->second.now().ip, port);
    open_.push_back({setting.which, ip, port});
  }
}

void Whereabouts::moved(const std::string& bound) {
  const auto& now = best_.at(bound).now();
  LOG(log_, info, "this agent's address changed", {"address", now.ip}, {"interface", now.interface});
  for (const auto& open : open_)
    if (open.bound == bound) addresses_.*open.which = net::uv::join_host_port(now.ip, open.port);
  on_moved_(addresses_);
}

}  // namespace agent
