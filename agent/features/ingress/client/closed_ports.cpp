// SPDX-License-Identifier: MPL-2.0
#include "agent/features/ingress/client/closed_ports.h"

#include <netinet/in.h>
#include <sys/socket.h>

#include <format>

#include "agent/client/networks/program.h"
#include "net/uv/pipe.h"

namespace agent::client {
namespace {

constexpr const char* kWithoutStartTable =
    "table inet nomad_proxy_start\ndelete table inet nomad_proxy_start\n";
constexpr const char* kStartTable = R"(table inet nomad_proxy_start {{
  set ports {{ type inet_service; timeout {}s; elements = {{ {}, {} }}; }}
  chain input {{
    type filter hook input priority filter;
    iifname != "lo" tcp dport @ports tcp flags & (syn | ack) == syn reject with tcp reset
  }}
}}
)";

// With SO_REUSEADDR, the proxy can bind the port meanwhile.
bool has_no_listener(std::int64_t port) {
  const net::uv::Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int yes = 1;
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  return ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
         ::bind(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

}  // namespace

core::Status close_ports(const core::client::ProxyCare::ClosePorts& request) {
  const auto& proxy = request.proxy;
  const auto nft = find_system_program("nft");
  if (nft.empty()) return core::Error{core::Errc::not_found, "there is no program nft"};
  std::string script = kWithoutStartTable;
  if (request.time > core::Duration::zero()) {
    if (!request.proxy_ends && (!has_no_listener(proxy.http_port) || !has_no_listener(proxy.https_port)))
      return core::Error{core::Errc::conflict, "a program listens on the ports"};
    script +=
        std::format(kStartTable, request.time / std::chrono::seconds(1), proxy.http_port, proxy.https_port);
  }
  TRY(const auto end, run_program({nft, "-f", "-"}, {}, script));
  return end.code == 0 ? core::ok_status() : core::Error{core::Errc::io, end.out};
}

}  // namespace agent::client
