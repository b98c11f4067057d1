// SPDX-License-Identifier: MPL-2.0
#include "agent/features/network/client/mesh/tunnel_host.h"

#include <linux/netlink.h>
#include <net/if.h>

#include <algorithm>

#include "agent/features/network/client/mesh/wireguard.h"
#include "core/base/text/ascii.h"
#include "core/features/network/client/mesh/tunnels.h"
#include "net/secure/keys.h"

namespace agent::client::mesh {
namespace {

namespace cm = core::client::mesh;

// Files in the state directory. kTunnelKeyFile has the name of the device and the private key.
constexpr const char *kTunnelKeyFile = "wireguard.key", *kPeersFile = "peers.json";
// Each search for a missing module makes the kernel run modprobe.
constexpr auto kModuleSearchEvery = std::chrono::minutes(1);

bool is_kernel_device(const HostLink& link) { return link.kind == "wireguard"; }

core::Result<cm::Device> read_device(const HostLink& link) {
  return is_kernel_device(link) ? kernel::read(link.name) : userspace::read(link.name);
}

HostLinks::const_iterator link_named(const HostLinks& links, const std::string& name) {
  return std::ranges::find_if(links, [&](const auto& one) { return one.second.name == name; });
}

std::pair<std::string, std::string> read_key_file(const std::string& state_dir) {
  const auto text = posix::read_file(state_dir + "/" + kTunnelKeyFile);
  if (!text.ok()) return {};
  const auto words = core::ascii::fields(*text);
  if (words.size() != 2) return {};
  return {std::string(words[0]), std::string(words[1])};
}

}  // namespace

cm::WireGuard find_wireguard() {
  return kernel::available()      ? cm::WireGuard::kernel
         : userspace::available() ? cm::WireGuard::userspace
                                  : cm::WireGuard::missing;
}

core::Status remove_tunnels(const std::string& state_dir) {
  const auto device = read_key_file(state_dir).first;
  if (!cm::is_tunnel_device(device)) return core::ok_status();
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  return remove_link(socket, device);
}

// A stored key is used only if it was stored for this device. The device's name is derived from the node id,
// so a new node id gets a new key.
TunnelHost::TunnelHost(std::string state_dir, std::string device, std::uint16_t port, bool durable)
    : state_dir_(std::move(state_dir)), device_(std::move(device)), port_(port), durable_(durable) {
  auto [owner, key] = read_key_file(state_dir_);
  key_stored_ = owner == device_ && !public_half(key).empty();
  private_key_ = key_stored_ ? std::move(key) : net::secure::generate_key();
}

std::string TunnelHost::public_key() const { return public_half(private_key_); }

bool TunnelHost::has_files() const {
  return posix::exists(state_dir_ + "/" + kTunnelKeyFile) || posix::exists(state_dir_ + "/" + kPeersFile);
}

bool TunnelHost::has_device() const { return ::if_nametoindex(device_.c_str()) != 0; }

std::optional<cm::Saved> TunnelHost::saved() const {
  const auto text = posix::read_file(state_dir_ + "/" + kPeersFile);
  if (!text.ok()) return std::nullopt;
  auto saved = core::from_json<cm::Saved>(*text, {.bytes = text->size()});
  if (!saved.ok()) return std::nullopt;
  const bool own = key_stored_ || std::ranges::any_of(saved->peers, [&](const auto& peer) {
                     return cm::device_name(peer.node) == device_ && peer.subnet == saved->subnet;
                   });
  return own ? std::optional(std::move(*saved)) : std::nullopt;
}

core::Result<cm::Looked> TunnelHost::look() {
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  TRY(const auto links, read_links(socket));
  cm::Looked out;
  TRY(out.host, read_host(socket, links));
  if (const auto now = std::chrono::steady_clock::now();
      !has_module_ && (!module_sought_ || now - *module_sought_ >= kModuleSearchEvery)) {
    module_sought_ = now;
    has_module_ = kernel::available();
  }
  out.host.wireguard = has_module_              ? cm::WireGuard::kernel
                       : userspace::available() ? cm::WireGuard::userspace
                                                : cm::WireGuard::missing;
  const auto own = link_named(links, device_);
  if (own == links.end()) return out;
  out.echoes = prober_.take_echoes();
  auto device = read_device(own->second);
  if (!device.ok()) return device.error().code == core::Errc::not_found ? core::Result(out) : device.error();
  out.device = std::move(*device);
  index_ = own->first;
  in_kernel_ = is_kernel_device(own->second);
  out.host.wireguard = in_kernel_ ? cm::WireGuard::kernel : cm::WireGuard::userspace;
  for (const auto& interface : out.host.interfaces)
    if (interface.name == device_ && !interface.addresses.empty()) address_ = interface.addresses[0].ip;
  return out;
}

cm::Input TunnelHost::run(const cm::Action& action) {
  return std::visit(
      [this]<class Action>(const Action& one) -> cm::Input {
        if constexpr (std::is_same_v<Action, cm::Look>) {
          auto looked = look();
          if (!looked.ok()) return cm::Done{looked.error()};
          return std::move(*looked);
        } else {
          return cm::Done{carry_out(one)};
        }
      },
      action);
}

// An earlier agent of this machine, with another node id, may have left a device that has the port.
core::Status TunnelHost::create_device(netlink::Socket& socket, const HostLinks& links) {
  for (const auto& [index, link] : links) {
    if (!cm::is_tunnel_device(link.name)) continue;
    const auto device = read_device(link);
    if (link.name == device_ && device.ok()) return core::ok_status();
    if (link.name == device_ && device.error().code != core::Errc::not_found) return device.error();
    if (link.name == device_ || (device.ok() && device->port == port_)) TRY(remove_link(socket, link.name));
  }
  return has_module_ ? create_kernel_device(socket, device_) : userspace::start(device_);
}

core::Status TunnelHost::remove_leftovers(netlink::Socket& socket, const cm::SetUp& wanted) {
  TRY(const auto links, read_links(socket));
  TRY(const auto host, read_host(socket, links));
  for (const auto& interface : host.interfaces)
    for (const auto& address : interface.addresses)
      if (interface.name == device_ && address.ip != wanted.address)
        TRY(remove_address(socket, index_, address));
  for (const auto& route : host.routes)
    if (const auto to = core::model::Ipv4Range::parse(route.to);
        to && route.device == device_ && *to != wanted.range &&
        (route.mtu == 0 || !wanted.range.contains(*to)))
      TRY(remove_route(socket, {.to = *to, .link = index_}));
  return core::ok_status();
}

core::Status TunnelHost::carry_out(const cm::SetUp& wanted) {
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  TRY(const auto before, read_links(socket));
  TRY(create_device(socket, before));
  TRY(const auto links, read_links(socket));
  const auto own = link_named(links, device_);
  if (own == links.end()) return core::Error{core::Errc::io, "the device " + device_ + " has vanished"};
  index_ = own->first;
  in_kernel_ = is_kernel_device(own->second);
  (void)posix::write_file("/proc/sys/net/ipv6/conf/" + device_ + "/disable_ipv6", "1");  // IPv6 may be off
  // The port is bound only while the device is up. Raising the device first makes a port conflict fail the
  // next call.
  TRY(raise_link(socket, device_, wanted.mtu));
  const DeviceChange identity{private_key_, port_};
  if (const auto set = in_kernel_ ? kernel::change(device_, identity) : userspace::change(device_, identity);
      !set.ok())
    return core::within("listen on UDP port " + std::to_string(port_), set.error());
  TRY(remove_leftovers(socket, wanted));
  TRY(put_address(socket, index_, wanted.address));
  return put_route(socket, {wanted.range, index_, port_, wanted.address});
}

core::Status TunnelHost::carry_out(const cm::TearDown&) {
  TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
  return remove_link(socket, device_);
}

core::Status TunnelHost::carry_out(const cm::Adjust& adjust) {
  if (!adjust.peers.empty()) {
    const DeviceChange change{.peers = adjust.peers};
    TRY(in_kernel_ ? kernel::change(device_, change) : userspace::change(device_, change));
  }
  for (const auto& [subnet, mtu] : adjust.routes) {
    TRY(auto socket, netlink::Socket::open(NETLINK_ROUTE));
    const auto to = core::model::Ipv4Range::parse(subnet);
    if (!to) continue;
    const OwnRoute route{*to, index_, port_, address_, mtu};
    TRY(mtu > 0 ? put_route(socket, route) : remove_route(socket, route));
  }
  prober_.send(index_, adjust.probes);
  return core::ok_status();
}

core::Status TunnelHost::carry_out(const cm::Save& save) {
  if (!key_stored_)
    TRY(posix::replace_file(state_dir_, kTunnelKeyFile, device_ + " " + private_key_ + "\n", durable_));
  key_stored_ = true;
  return posix::replace_file(state_dir_, kPeersFile, core::to_compact_json(save.saved), durable_);
}

}  // namespace agent::client::mesh
