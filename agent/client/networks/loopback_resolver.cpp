// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/loopback_resolver.h"

#include "agent/client/networks/name_space.h"
#include "agent/client/networks/program.h"
#include "agent/client/networks/wiring.h"
#include "agent/client/posix.h"

namespace agent::client {
namespace {

// The answers need route_localnet. The chain `guard` keeps that from opening the loopback ports to the link.
constexpr const char* kLoopbackResolverRules = R"(
table ip nomad_resolver {
  chain guard {
    type filter hook prerouting priority -300
    iifname != "lo" ip daddr 127.0.0.0/8 drop
    iifname != "lo" ip saddr 127.0.0.0/8 drop
  }
  chain queries {
    type nat hook output priority -100
    ip daddr 127.0.0.11 udp dport 53 dnat to $resolver
    ip daddr 127.0.0.11 tcp dport 53 dnat to $resolver
  }
  chain sources {
    type nat hook postrouting priority 100
    ip saddr 127.0.0.0/8 ip daddr $resolver masquerade
  }
}
)";

}  // namespace

core::Status redirect_loopback_resolver(const std::string& name_space, const std::string& resolver) {
  return in_name_space(name_space, [&]() -> core::Status {
    TRY(const auto end, run_program({find_system_program("nft"), "-f", "-"}, {},
                                    "define resolver = " + resolver + kLoopbackResolverRules));
    if (end.code != 0)
      return core::Error{core::Errc::io, "redirect 127.0.0.11: " + end.out.substr(0, end.out.find('\n'))};
    return posix::write_file(
        std::string("/proc/sys/net/ipv4/conf/") + wiring::kInsideLink + "/route_localnet", "1");
  });
}

}  // namespace agent::client
