// SPDX-License-Identifier: MPL-2.0
// Devices, addresses and leases, as the bridge and the cluster network need them. Blocking.
#pragma once

#include <linux/rtnetlink.h>

#include <string>

#include "agent/addresses/network.h"
#include "agent/client/networks/netlink.h"

namespace agent::client::wiring {

inline constexpr const char* kInsideLink = "eth0";
inline constexpr int kCreate = NLM_F_CREATE | NLM_F_EXCL;

std::string ip_in(const addresses::Network& subnet, addresses::Bits offset);
// `directory` has a file for each address in use. Addresses are given in turn, so that one that was just
// released is not used again at once. The subnet's first is the node's.
core::Result<std::string> lease_address(const std::string& directory, const addresses::Network& subnet,
                                        const std::string& id);
core::Status release_addresses(const std::string& directory, const std::string& id);

struct Link {
  std::uint32_t index = 0;
  std::string kind;
};
ifinfomsg link_header(bool up);
netlink::Request link_request(int type, int flags, const std::string& name, bool up = false);
// Also makes the kernel act on a carrier that has just come, which it may otherwise put off for a second.
core::Result<Link> find_link(netlink::Socket& socket, const std::string& name);
std::uint32_t number_in(std::string_view attribute);
// The same address always has the same MAC, so the neighbours' caches stay right.
std::string mac_for(const std::string& ip);
core::Status change_address(netlink::Socket& socket, int type, std::uint32_t link, const std::string& ip,
                            int prefix);
void set_ipv6_option(const std::string& device, const char* option, const char* value);

}  // namespace agent::client::wiring
