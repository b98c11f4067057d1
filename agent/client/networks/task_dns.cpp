// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/task_dns.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <cstring>

#include "agent/addresses/host.h"
#include "agent/client/networks/resolver.h"
#include "agent/client/posix.h"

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
  return core::ok_status();
}

std::vector<std::string> node_name_servers() {
  auto out = name_servers_in(node_resolver(false));
  if (asks_only_loopback(out))
    for (auto& server : name_servers_in(resolver_behind_stub())) out.push_back(std::move(server));
  return out;
}

bool tasks_need_forwarder() {
  const auto servers = name_servers_in(node_resolver(false));
  return !servers.empty() && asks_only_loopback({servers.front()});
}

std::vector<std::string> task_name_servers() {
  std::vector<std::string> out{kTaskDnsAddress};
  for (auto& server : node_name_servers())
    if (out.size() < 3 && !asks_only_loopback({server})) out.push_back(std::move(server));
  return out;
}

core::model::Ipv4 first_ipv4_name_server() {
  for (const auto& server : task_name_servers())
    if (const auto address = core::model::ipv4_from_text(server); address && server != kTaskDnsAddress)
      return *address;
  return 0;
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
