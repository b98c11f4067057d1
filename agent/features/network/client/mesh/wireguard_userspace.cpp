// SPDX-License-Identifier: MPL-2.0
// The text protocol of https://www.wireguard.com/xplatform/.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <format>

#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "agent/features/network/client/mesh/wireguard.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/integer.h"
#include "net/secure/sealed_box.h"
#include "net/uv/processes/child.h"

namespace agent::client::mesh {

std::string public_half(const std::string& private_key) {
  const auto key = net::secure::parse_key(private_key);
  return key.ok() && private_key.size() == 44 ? core::to_base64(net::secure::box_public_key(*key)) : "";
}

namespace userspace {
namespace {

namespace cm = core::client::mesh;

constexpr const char* kUserspaceProgram = "wireguard-go";
constexpr timeval kAnswerPatience{20, 0};

std::string key_as_hex(const std::string& key) { return core::hex(core::from_base64(key).value_or("")); }

std::string key_from_hex(std::string_view digits) {
  std::string bytes;
  for (; digits.size() >= 2; digits.remove_prefix(2)) {
    std::uint8_t byte = 0;
    std::from_chars(digits.data(), digits.data() + 2, byte, 16);
    bytes.push_back(static_cast<char>(byte));
  }
  return core::to_base64(bytes);
}

// Returns the lines of the answer before its last, "errno=0".
core::Result<std::string> ask_daemon(const std::string& device, std::string_view request) {
  const auto path = "/var/run/wireguard/" + device + ".sock";
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const posix::Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    ::setsockopt(socket.number(), SOL_SOCKET, option, &kAnswerPatience, sizeof kAnswerPatience);
  if (::connect(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return errno == ENOENT || errno == ECONNREFUSED
               ? core::Error{core::Errc::not_found, "no wireguard-go listens on " + path}
               : posix::failure("connect to " + path);
  while (!request.empty()) {
    const auto n = ::send(socket.number(), request.data(), request.size(), MSG_NOSIGNAL);
    if (n < 0 && errno != EINTR) return posix::failure("write to wireguard-go");
    if (n > 0) request.remove_prefix(static_cast<std::size_t>(n));
  }
  std::string answer;
  std::array<char, 16384> buffer{};
  while (!answer.ends_with("\n\n")) {
    const auto n = ::recv(socket.number(), buffer.data(), buffer.size(), 0);
    if (n == 0) return core::Error{core::Errc::io, "wireguard-go has closed its socket"};
    if (n < 0 && errno != EINTR) return posix::failure("read from wireguard-go");
    if (n > 0) answer.append(buffer.data(), static_cast<std::size_t>(n));
  }
  const auto last = answer.rfind("errno=");
  if (last == std::string::npos) return core::Error{core::Errc::io, "wireguard-go gives no status"};
  errno = std::abs(core::parse_integer<int>(core::ascii::trim(std::string_view(answer).substr(last + 6)))
                       .value_or(EPROTO));
  if (errno != 0) return posix::failure("configure the device " + device);
  answer.resize(last);
  return answer;
}

void read_peer_line(std::string_view name, std::string_view value, cm::DevicePeer& peer) {
  const auto number = core::parse_integer<std::uint64_t>(value).value_or(0);
  if (name == "endpoint") peer.endpoint = value;
  if (name == "allowed_ip") peer.subnets.emplace_back(value);
  if (name == "persistent_keepalive_interval") peer.keepalive = static_cast<int>(number);
  if (name == "last_handshake_time_sec") peer.has_handshake = number != 0;
  if (name == "rx_bytes") peer.received = number;
  if (name == "tx_bytes") peer.sent = number;
}

}  // namespace

bool available() { return !find_system_program(kUserspaceProgram).empty(); }

// wireguard-go creates the device and the socket, starts a daemon that serves them, and exits. That daemon
// must not inherit descriptors or the session of the agent.
core::Status start(const std::string& device) {
  using net::uv::Child;
  const posix::Descriptor said(::memfd_create(kUserspaceProgram, MFD_CLOEXEC));
  if (said.number() < 0) return posix::failure("memfd_create");
  TRY(auto child, Child::start({{find_system_program(kUserspaceProgram), device},
                                std::vector{"PATH=" + program_path()},
                                {Child::kNull, said.number(), said.number()},
                                Child::Own::session}));
  if (child.wait().ok()) return core::ok_status();
  // The last line of the output has the cause. Strip its timestamp, which would make each failure look like a
  // new one.
  const auto text = posix::read_file("/proc/self/fd/" + std::to_string(said.number()));
  const auto all = text.ok() ? *text : std::string();
  const auto lines = core::ascii::fields(all, "\n");
  const auto last = lines.empty() ? std::string_view("it has failed") : lines.back();
  const auto cause = last.find("Failed");
  return core::Error{
      core::Errc::io,
      "start wireguard-go: " + std::string(last.substr(cause == std::string_view::npos ? 0 : cause))};
}

core::Result<cm::Device> read(const std::string& name) {
  TRY(const auto answer, ask_daemon(name, "get=1\n\n"));
  cm::Device device;
  cm::DevicePeer* peer = nullptr;
  for (const auto line : core::ascii::fields(answer, "\n")) {
    const auto key = line.substr(0, line.find('='));
    const auto value = line.substr(std::min(line.size(), key.size() + 1));
    if (key == "private_key") device.key = public_half(key_from_hex(value));
    if (key == "listen_port") device.port = core::parse_integer<std::uint16_t>(value).value_or(0);
    if (key == "public_key") peer = &device.peers[key_from_hex(value)];
    if (peer != nullptr) read_peer_line(key, value, *peer);
  }
  return device;
}

core::Status change(const std::string& name, const DeviceChange& change) {
  std::string request = "set=1\n";
  if (!change.private_key.empty())
    request += std::format("private_key={}\nlisten_port={}\n", key_as_hex(change.private_key), change.port);
  for (const auto& peer : change.peers) {
    request += "public_key=" + key_as_hex(peer.key) + "\n";
    const auto subnet = core::model::Ipv4Range::parse(peer.subnet);
    if (!subnet) {
      request += "remove=true\n";
      continue;
    }
    if (const auto endpoint = core::model::UdpEndpoint::parse(peer.endpoint))
      request += "endpoint=" + endpoint->text() + "\n";
    request += std::format("persistent_keepalive_interval={}\n", peer.keepalive);
    request += "replace_allowed_ips=true\nallowed_ip=" + subnet->text() + "\n";
  }
  TRY(ask_daemon(name, request + "\n"));
  return core::ok_status();
}

}  // namespace userspace
}  // namespace agent::client::mesh
