// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/cluster_link.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>
// The kernel's headers must follow those of the C library.
#include <linux/if_link.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <linux/veth.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <format>
#include <set>

#include "agent/client/networks/name_space.h"
#include "agent/client/networks/wiring.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace agent::client {
namespace {

// A connection whose last response is older than this counts as idle, as in a connection pool.
constexpr std::uint32_t kQuietMilliseconds = 2000;

core::Status make_routed_pair(netlink::Socket& host, const ClusterJoin& how, const std::string& outside,
                              const std::string& ip, const std::string& name_space) {
  const posix::Descriptor space(::open(name_space.c_str(), O_RDONLY | O_CLOEXEC));
  if (space.number() < 0) return posix::failure("open " + name_space);
  auto create = wiring::link_request(RTM_NEWLINK, wiring::kCreate, outside, true);
  const auto put_side = [&](const std::string& address) {
    create.put(IFLA_ADDRESS, wiring::mac_for(address))
        .put_u32(IFLA_NUM_TX_QUEUES, 1)
        .put_u32(IFLA_NUM_RX_QUEUES, 1);
    if (how.link.mtu > 0) create.put_u32(IFLA_MTU, static_cast<std::uint32_t>(how.link.mtu));
  };
  put_side(core::model::ipv4_text(how.link.address()));
  create.put_u32(IFLA_GROUP, core::client::firewall::kClusterInterfaceGroup);
  create.open(IFLA_LINKINFO).put_text(IFLA_INFO_KIND, "veth").open(IFLA_INFO_DATA);
  create.open(VETH_INFO_PEER, netlink::bytes_of(wiring::link_header(false)))
      .put_text(IFLA_IFNAME, wiring::kInsideLink);
  put_side(ip);
  create.put_u32(IFLA_NET_NS_FD, static_cast<std::uint32_t>(space.number()));
  return host.ask(create.close().close().close(), "create the veth pair " + outside);
}

// `to` empty: the default route. `via` empty: the address is on the link.
core::Status add_link_route(netlink::Socket& socket, std::uint32_t link, const std::string& to,
                            const std::string& via) {
  rtmsg header{};
  header.rtm_family = AF_INET;
  header.rtm_dst_len = to.empty() ? 0 : 32;
  header.rtm_table = RT_TABLE_MAIN;
  header.rtm_protocol = RTPROT_BOOT;
  header.rtm_type = RTN_UNICAST;
  header.rtm_scope = via.empty() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;
  netlink::Request request(RTM_NEWROUTE, wiring::kCreate, netlink::bytes_of(header));
  request.put_u32(RTA_OIF, link);
  if (!to.empty()) request.put(RTA_DST, netlink::address_bytes(to));
  if (!via.empty()) request.put(RTA_GATEWAY, netlink::address_bytes(via));
  return socket.ask(request, to.empty() ? "add the default route" : "add the route to " + to);
}

bool is_loopback_end(int family, const std::uint32_t* address) {
  if (family == AF_INET) return ntohl(address[0]) >> 24 == IN_LOOPBACKNET;
  return address[0] == 0 && address[1] == 0 &&
         (address[2] == 0 ? ntohl(address[3]) == 1 : ntohl(address[3]) >> 24 == IN_LOOPBACKNET);
}

// The kernel's tcp_info, of which the C library declares only the beginning.
struct TcpActivity {
  std::uint32_t before[11], last_data_sent, last_ack_sent, last_data_recv, between[16];  // times: ms ago
  std::uint64_t bytes_acked, bytes_received;

  // True if a request has arrived since the last response. The first request needs its own test: it can
  // arrive in the same kernel tick as the handshake, which counts as sending.
  bool owes_answer() const {
    return last_data_recv < last_data_sent || (bytes_acked == 0 && bytes_received > 1);
  }
};
static_assert(offsetof(TcpActivity, last_data_recv) == offsetof(tcp_info, tcpi_last_data_recv));

// `states` has a bit for each state of TCP.
core::Status each_tcp_socket(const std::string& name_space, std::uint32_t states,
                             const std::function<void(const inet_diag_msg&, const TcpActivity&)>& visit) {
  TRY(auto socket, netlink::Socket::open(NETLINK_SOCK_DIAG, name_space));
  const auto note = [&](std::string_view header, const netlink::Attributes& attributes) {
    inet_diag_msg one{};
    std::memcpy(&one, header.data(), sizeof one);
    TcpActivity info{};
    attributes.bytes(INET_DIAG_INFO).copy(reinterpret_cast<char*>(&info), sizeof info);
    visit(one, info);
  };
  for (const int family : {AF_INET, AF_INET6}) {
    inet_diag_req_v2 asked{};
    asked.sdiag_family = static_cast<std::uint8_t>(family);
    asked.sdiag_protocol = IPPROTO_TCP;
    asked.idiag_ext = 1 << (INET_DIAG_INFO - 1);
    asked.idiag_states = states;
    std::string header(netlink::bytes_of(asked));
    header.resize(sizeof(inet_diag_msg));  // the size of the replies' header
    netlink::Request request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, header);
    TRY(socket.ask(request, "list the sockets", 0, note));
  }
  return core::ok_status();
}

// Unset if no group can reach that address: groups have only IPv4.
std::optional<core::model::Ipv4> address_for_groups(int family, const std::uint32_t* address) {
  if (is_loopback_end(family, address)) return std::nullopt;
  if (family == AF_INET) return ntohl(address[0]);
  const bool any = address[2] == 0 && address[3] == 0, mapped = ntohl(address[2]) == 0xffff;
  if (address[0] != 0 || address[1] != 0 || !(any || mapped)) return std::nullopt;
  return ntohl(address[3]);
}

// From /proc, because not every kernel has the module udp_diag.
core::Status each_waiting_udp_socket(const std::function<void(const inet_diag_msg&)>& visit) {
  const auto number = [](std::string_view digits) {
    std::uint32_t out = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), out, 16);
    return out;
  };
  for (const int family : {AF_INET, AF_INET6}) {
    const auto table = posix::read_file(family == AF_INET ? "/proc/net/udp" : "/proc/net/udp6");
    if (!table.ok() && family == AF_INET6 && table.error().code == core::Errc::not_found) continue;
    if (!table.ok()) return table.error();
    for (const auto line : core::ascii::fields(*table, "\n")) {
      const auto columns = core::ascii::fields(line);
      if (columns.size() < 10 || number(columns[3]) != TCP_CLOSE) continue;
      const auto local = core::ascii::split(columns[1], ':');
      inet_diag_msg one{};
      one.idiag_family = static_cast<std::uint8_t>(family);
      one.idiag_inode = core::parse_integer<std::uint32_t>(columns[9]).value_or(0);
      one.id.idiag_sport = htons(static_cast<std::uint16_t>(number(local.back())));
      for (std::size_t i = 0; i < 4 && 8 * i < local.front().size(); ++i)
        one.id.idiag_src[i] = number(local.front().substr(8 * i, 8));
      visit(one);
    }
  }
  return core::ok_status();
}

// A container may have control groups below its own.
const core::AllocId* alloc_of_process(const std::string& pid,
                                      const std::map<std::string, core::AllocId>& tasks) {
  const auto groups = posix::read_file("/proc/" + pid + "/cgroup");
  if (!groups.ok()) return nullptr;
  for (const auto line : core::ascii::fields(*groups, "\n"))
    for (auto path = line.substr(std::min(line.find('/'), line.size())); !path.empty();
         path = path.substr(0, path.rfind('/')))
      if (const auto found = tasks.find(std::string(path)); found != tasks.end()) return &found->second;
  return nullptr;
}

// Finds the allocation that owns each socket. The keys of `sought` are the targets of the sockets' links in
// /proc/PID/fd.
void find_socket_owners(std::map<std::string, core::AllocId*> sought,
                        const std::map<std::string, core::AllocId>& tasks) {
  if (sought.empty() || tasks.empty()) return;
  for (const auto& pid : posix::list("/proc")) {
    const auto* alloc = core::parse_integer<std::int32_t>(pid) ? alloc_of_process(pid, tasks) : nullptr;
    if (alloc == nullptr) continue;
    const auto descriptors = "/proc/" + pid + "/fd/";
    for (const auto& name : posix::list(descriptors)) {
      std::array<char, 32> target{};
      if (::readlink((descriptors + name).c_str(), target.data(), target.size() - 1) < 0) continue;
      if (const auto found = sought.extract(target.data())) *found.mapped() = *alloc;
      if (sought.empty()) return;
    }
  }
}

}  // namespace

core::Result<core::json::Raw> join_cluster(const ClusterJoin& how, const std::string& id,
                                           const std::string& name_space) {
  const auto subnet = addresses::parse_network(how.link.subnet.text());
  if (!how.link.has_subnet || !subnet) return core::Error{core::Errc::unavailable, how.link.why};
  TRY(auto host, netlink::Socket::open(NETLINK_ROUTE));
  TRY(auto inside, netlink::Socket::open(NETLINK_ROUTE, name_space));
  TRY(posix::make_directories(how.leases, 0700));
  TRY(const auto ip, wiring::lease_address(how.leases, *subnet, id));
  const auto gateway = core::model::ipv4_text(how.link.address());
  const auto outside = std::format("{}{:08x}", core::client::firewall::kClusterDevicePrefix,
                                   core::model::ipv4_from_text(ip).value_or(0));
  TRY(make_routed_pair(host, how, outside, ip, name_space));
  wiring::set_ipv6_option(outside, "disable_ipv6", "1");
  if (how.from_loopback)
    TRY(posix::write_file("/proc/sys/net/ipv4/conf/" + outside + "/route_localnet", "1"));
  auto raise = wiring::link_request(RTM_NEWLINK, 0, wiring::kInsideLink, true);
  TRY(inside.ask(raise, "bring up eth0"));
  TRY(const auto inner, wiring::find_link(inside, wiring::kInsideLink));
  TRY(wiring::change_address(inside, RTM_NEWADDR, inner.index, ip, 32));
  TRY(add_link_route(inside, inner.index, gateway, ""));
  TRY(add_link_route(inside, inner.index, "", gateway));
  TRY(const auto outer, wiring::find_link(host, outside));
  TRY(wiring::change_address(host, RTM_NEWADDR, outer.index, gateway, 32));
  TRY(add_link_route(host, outer.index, ip, ""));
  return core::json::Raw{
      std::format(R"({{"cniVersion":"0.4.0","interfaces":[{{"name":"{}"}},{{"name":"{}","sandbox":{}}}],)"
                  R"("ips":[{{"version":"4","interface":1,"address":"{}/32","gateway":"{}"}}]}})",
                  outside, wiring::kInsideLink, core::to_json(name_space), ip, gateway)};
}

core::Result<core::client::names::Listeners> tcp_listeners(const std::string& name_space) {
  core::client::names::Listeners out;
  const auto note = [&](const inet_diag_msg& one, const TcpActivity&) {
    (is_loopback_end(one.idiag_family, one.id.idiag_src) ? out.on_loopback : out.open)
        .insert(ntohs(one.id.idiag_sport));
  };
  TRY(each_tcp_socket(name_space, 1 << TCP_LISTEN, note));
  return out;
}

core::Result<core::client::names::Names::Use> socket_use(const std::string& name_space,
                                                         const std::optional<std::set<std::int64_t>>& ports) {
  std::set<std::uint16_t> listening, in_use;
  const auto note = [&](const inet_diag_msg& one, const TcpActivity& info) {
    if (ports && !ports->contains(ntohs(one.id.idiag_sport))) return;
    if (one.idiag_state == TCP_LISTEN)
      listening.insert(one.id.idiag_sport);
    else if ((ports || !is_loopback_end(one.idiag_family, one.id.idiag_dst)) &&
             (info.owes_answer() || info.last_data_sent < kQuietMilliseconds || one.idiag_wqueue > 0))
      in_use.insert(one.id.idiag_sport);
  };
  TRY(each_tcp_socket(name_space, 1 << TCP_LISTEN | 1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT, note));
  return core::client::names::Names::Use{
      !listening.empty(),
      std::ranges::any_of(in_use, [&](std::uint16_t port) { return listening.contains(port); })};
}

core::Result<std::vector<core::client::names::NodeSocket>> node_sockets(
    const core::client::names::NodePorts::Look& look, const std::map<std::string, core::AllocId>& tasks) {
  std::vector<core::client::names::NodeSocket> out;
  const auto boot = posix::boot_id() + " ";
  const auto note = [&](const inet_diag_msg& one) {
    const std::int64_t port = ntohs(one.id.idiag_sport);
    if (const auto address = address_for_groups(one.idiag_family, one.id.idiag_src);
        address && look.ports.contains(port))
      out.push_back({std::format("{}socket:[{}]", boot, one.idiag_inode), *address, port});
  };
  TRY(each_tcp_socket("", 1 << TCP_LISTEN, [&](const inet_diag_msg& one, const TcpActivity&) { note(one); }));
  TRY(each_waiting_udp_socket(note));
  std::map<std::string, core::AllocId*> sought;
  for (auto& socket : out)
    if (!look.settled.contains(socket.id)) sought[socket.id.substr(boot.size())] = &socket.owner;
  find_socket_owners(std::move(sought), tasks);
  return out;
}

}  // namespace agent::client
