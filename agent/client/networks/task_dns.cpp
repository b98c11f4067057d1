// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/task_dns.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>

#include "agent/addresses/host.h"
#include "agent/client/networks/program.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "net/uv/address.h"

namespace agent::client {

core::Status add_task_dns_address() {
  const posix::Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  for (const auto& [call, text] :
       {std::pair{SIOCSIFADDR, kTaskDnsAddress}, {SIOCSIFNETMASK, "255.255.255.255"}}) {
    ifreq request{};
    std::ranges::copy(std::string_view("lo:nomad"), request.ifr_name);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    ::inet_pton(AF_INET, text, &address.sin_addr);
    std::memcpy(&request.ifr_addr, &address, sizeof address);
    if (::ioctl(socket.number(), static_cast<unsigned long>(call), &request) != 0)
      return posix::failure(std::string("add the address ") + kTaskDnsAddress);
  }
  // A node without iptables has no firewall that this agent could open.
  for (const char* protocol : {"udp", "tcp"}) {
    std::vector<std::string> rule{"-C",      "INPUT", "-d", kTaskDnsAddress, "-p", protocol,
                                  "--dport", "53",    "-j", "ACCEPT"};
    if (const auto there = iptables("iptables", rule); !there.ok() || there->code == 0) continue;
    rule.front() = "-I";
    (void)iptables("iptables", rule);
  }
  return core::ok_status();
}

std::vector<std::string> node_name_servers() {
  std::vector<std::string> out;
  const auto file = node_resolver(true);
  for (const auto line : core::ascii::fields(file, "\n")) {
    const auto words = core::ascii::fields(line, " \t\r");
    if (words.size() >= 2 && words[0] == "nameserver" && words[1] != kTaskDnsAddress &&
        net::uv::is_ip(std::string(words[1])))
      out.emplace_back(words[1]);
  }
  return out;
}

std::vector<std::string> task_name_servers() {
  std::vector<std::string> out{kTaskDnsAddress};
  for (auto& server : node_name_servers())
    if (out.size() < 3 && !server.starts_with("127.") && server != "::1") out.push_back(std::move(server));
  return out;
}

bool is_task_address(const std::string& ip, const std::string& bridge) {
  constexpr std::size_t kDockerBridgeName = std::string_view("br-0123456789ab").size();
  const auto asker = addresses::parse_network(ip);
  return asker &&
         std::ranges::any_of(addresses::this_host().addresses, [&](const addresses::HostAddress& own) {
           const auto& name = own.interface;
           const bool of_tasks = own.flags.loopback || name == bridge || name == "docker0" ||
                                 name.find("podman") != name.npos ||
                                 (name.starts_with("br-") && name.size() == kDockerBridgeName);
           return of_tasks && own.network.holds(*asker);
         });
}

}  // namespace agent::client
