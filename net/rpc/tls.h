// SPDX-License-Identifier: MPL-2.0
// Mutual TLS on RPC connections: an agent's settings, and the roles that a certificate allows.
//
// Both sides show a certificate of the cluster's CA. The names in it say what its holder may be:
// server.REGION.nomad a server of that region or its client, client.REGION.nomad only a client. On such a
// connection the certificate is the whole proof; cluster keys (net/secure) play no part.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "net/rpc/envelope.h"
#include "net/tls/context.h"

namespace net::rpc {

// The error for a peer without TLS.
inline constexpr std::string_view kTlsRequired =
    "RPC without TLS is refused: tls.rpc is set, and tls.rpc_upgrade_mode is not";

// A notice without a body, which comes before a server refuses a revoked certificate. Unlike an error, it
// cannot be passed on to the clients of a server that was removed itself.
inline constexpr Method kRevokedNotice = 0xFFFF;

struct TlsSettings {
  tls::ContextPtr accepting = {}, dialing = {};  // both null: TLS is off
  bool verify_names = false;   // a certificate must have the name of its holder's role and region
  bool upgrading = false;      // peers without TLS are served as if TLS were off
  std::string authority = {};  // identifies the trusted CAs

  bool on() const { return dialing != nullptr; }
  bool required() const { return on() && !upgrading; }
};

// Shared by all connections of an agent, and may be changed while they run. New certificates apply to new
// connections. A connection that the new settings would not admit, or whose CA has changed, is closed when
// its peer sends something, or by Server::close_unfit().
struct Tls {
  TlsSettings settings;
  std::set<std::string> revoked = {};  // no certificate with one of these names is accepted

  bool revokes(const std::vector<std::string>& names) const {
    return std::ranges::any_of(names, [this](const std::string& name) { return revoked.contains(name); });
  }
};

// Whether the holder of a certificate with these names may have this role in this region; Errc::denied if
// not. Without `verify_names` any name will do, but a certificate that is marked as a client's or a user's
// never makes a server.
core::Status check_certificate(const std::vector<std::string>& names, Role role, const std::string& region,
                               bool verify_names);

}  // namespace net::rpc
