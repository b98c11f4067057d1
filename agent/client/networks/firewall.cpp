// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/firewall.h"

#include <netdb.h>
#include <sys/socket.h>

#include <sys/file.h>
#include <cerrno>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "net/uv/address.h"

namespace agent::client {
namespace {

constexpr const char* kContainersChain = "NOMAD-CONTAINERS";

// `rule` begins with its chain. `how`: "-A" or "-I".
core::Status ensure_rule(const char* program, const char* table, const char* how,
                         std::vector<std::string> rule) {
  rule.insert(rule.begin(), {"-t", table, "-C"});
  if (const auto there = iptables(program, rule); there.ok() && there->code == 0) return core::ok_status();
  rule[2] = how;
  TRY(const auto added, iptables(program, rule));
  if (added.code != 0)
    return core::Error{core::Errc::io, program + (": " + added.out.substr(0, added.out.find('\n')))};
  return core::ok_status();
}

std::vector<std::pair<const char*, std::string>> subnets_of(const BridgeOptions& bridge) {
  std::vector<std::pair<const char*, std::string>> out{{"iptables", bridge.subnet},
                                                       {"ip6tables", bridge.subnet_ipv6}};
  std::erase_if(out, [](const auto& one) { return one.second.empty(); });
  return out;
}

}  // namespace

core::Status open_bridge(const BridgeOptions& bridge) {
  for (const auto& [program, subnet] : subnets_of(bridge)) {
    (void)iptables(program, {"-N", bridge.admin_chain});
    TRY(ensure_rule(program, "filter", "-A",
                    {bridge.admin_chain, "-o", bridge.name, "-d", subnet, "-j", "ACCEPT"}));
  }
  return core::ok_status();
}

// The jump is added last, so one check shows whether all rules exist. The operator's rules come first.
core::Status route_subnet(const BridgeOptions& bridge, const std::string& lock) {
  for (const auto& [program, subnet] : subnets_of(bridge)) {
    const std::vector<std::string> jump{
        "FORWARD", "-m", "comment", "--comment", bridge.name + " " + subnet, "-j", kContainersChain};
    auto check = jump;
    check.insert(check.begin(), "-C");
    if (const auto there = iptables(program, check); there.ok() && there->code == 0) continue;
    TRY(const auto turn, posix::open_directory(lock));
    if (::flock(turn.number(), LOCK_EX) != 0) return posix::failure("lock " + lock);
    TRY(open_bridge(bridge));
    (void)iptables(program, {"-N", kContainersChain});
    TRY(ensure_rule(program, "nat", "-A",
                    {"POSTROUTING", "-s", subnet, "!", "-o", bridge.name, "-j", "MASQUERADE"}));
    TRY(ensure_rule(program, "filter", "-I", {kContainersChain, "-j", bridge.admin_chain}));
    TRY(ensure_rule(program, "filter", "-A",
                    {kContainersChain, "-i", bridge.name, "-s", subnet, "-j", "ACCEPT"}));
    TRY(ensure_rule(program, "filter", "-I", jump));
  }
  return core::ok_status();
}

core::Status check_port_free(const PortMapping& port) {
  addrinfo hints{}, *found = nullptr;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV | AI_PASSIVE;
  hints.ai_socktype = port.protocol == "udp" ? SOCK_DGRAM : SOCK_STREAM;
  if (::getaddrinfo(port.ip.empty() ? nullptr : port.ip.c_str(), std::to_string(port.host).c_str(), &hints,
                    &found) != 0)
    return core::ok_status();
  const posix::Descriptor socket(::socket(found->ai_family, found->ai_socktype | SOCK_CLOEXEC, 0));
  const int reuse = hints.ai_socktype == SOCK_STREAM ? 1 : 0;
  ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse);
  const bool taken = ::bind(socket.number(), found->ai_addr, found->ai_addrlen) != 0 && errno == EADDRINUSE;
  ::freeaddrinfo(found);
  if (!taken) return core::ok_status();
  return core::Error{core::Errc::in_use,
                     "port " + net::uv::join_host_port(port.ip, static_cast<std::uint16_t>(port.host)) +
                         " is taken on this node"};
}

}  // namespace agent::client
