// SPDX-License-Identifier: MPL-2.0
#include "agent/tls.h"

#include <fstream>
#include <sstream>
#include <utility>

#include "core/base/digests/digest.h"

namespace agent {
namespace {

// Only servers share tickets: no secret of theirs is on a client.
net::tls::TicketOptions ticket_options(const config::Config& config, const std::string& listener) {
  if (!config.server.enabled) return {};
  return {.scope = listener + " " + config.region, .ca_key_file = config.tls.ca_key_file};
}

net::tls::ServerOptions port_options(const config::Config& config, const std::string& listener) {
  const auto& tls = config.tls;
  return {.cert_file = tls.cert_file,
          .key_file = tls.key_file,
          .ca_file = tls.ca_file,
          .verify_client = tls.verify_https_client,
          .min_version = tls.min_version,
          .cipher_suites = tls.cipher_suites,
          .prefer_own_ciphers = tls.prefer_server_cipher_suites,
          .tickets = ticket_options(config, listener)};
}

// Agents are reached by address, which their certificates need not have if the cluster's own authority signs
// them. The authorities that the system trusts sign for everybody, so there the address counts.
net::tls::ClientOptions other_agents_options(const config::Config& config) {
  net::tls::ClientOptions out{.ca_file = config.tls.ca_file,
                              .cert_file = config.tls.cert_file,
                              .key_file = config.tls.key_file,
                              .any_name = !config.tls.ca_file.empty() && !config.tls.verify_server_hostname};
  out.min_version = config.tls.min_version;
  out.cipher_suites = config.tls.cipher_suites;
  if (config.tls.verify_server_hostname)
    out.names = {"server." + config.region + ".nomad", "client." + config.region + ".nomad"};
  return out;
}

std::string digest_of_file(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return core::to_hex(core::digest({text.str()}));
}

// Names are checked by net/rpc, once the peer has told its role and region.
core::Result<net::rpc::TlsSettings> rpc_settings(const config::Config& config) {
  net::rpc::TlsSettings out{.verify_names = config.tls.verify_server_hostname,
                            .upgrading = config.tls.rpc_upgrade_mode};
  auto accepting = port_options(config, "rpc");
  accepting.tickets.reused = true;
  accepting.verify_client = true;
  TRY(out.accepting, net::tls::Context::of_server(accepting));
  auto dialing = other_agents_options(config);
  dialing.names.clear();
  dialing.any_name = true;
  // A server must see the certificate of the very server that it calls, since it refuses removed ones.
  dialing.resume = !config.server.enabled;
  TRY(out.dialing, net::tls::Context::of_client(dialing));
  out.authority = digest_of_file(config.tls.ca_file);
  const auto role = config.server.enabled ? net::rpc::Role::server : net::rpc::Role::client;
  const auto fit =
      net::rpc::check_certificate(out.dialing->own_names(), role, config.region, out.verify_names);
  if (fit.ok()) return out;
  return core::invalid(config.tls.cert_file + ": not the certificate of a " + std::string(to_string(role)) +
                       ": " + fit.error().detail);
}

}  // namespace

core::Result<net::rpc::TlsSettings> load_rpc_tls(const config::Config& config) {
  if (!config.tls.rpc) return net::rpc::TlsSettings{};
  auto settings = rpc_settings(config);
  if (!settings.ok()) return core::within("tls", std::move(settings).error());
  return settings;
}

config::Texts tls_warnings(const config::Tls& tls) {
  config::Texts out;
  if (tls.rpc_upgrade_mode)
    out.push_back(tls.rpc ? "tls.rpc_upgrade_mode is set: agents without a certificate are still admitted"
                          : "tls.rpc_upgrade_mode has no effect without tls.rpc");
  if (tls.rpc && !tls.verify_server_hostname)
    out.push_back(
        "tls.verify_server_hostname is not set: every certificate of tls.ca_file is accepted as a server's, "
        "unless its name marks it as a client's or a user's");
  if (tls.http || tls.rpc) return out;
  if (tls.prefer_server_cipher_suites)
    out.push_back("tls.tls_prefer_server_cipher_suites has no effect without tls.http or tls.rpc");
  const bool given = !(tls.cert_file + tls.key_file + tls.cipher_suites).empty() ||
                     tls.min_version != config::defaults().tls.min_version;
  if (given && tls.ca_file.empty())
    out.push_back("the tls block has no effect without tls.http or tls.rpc: nothing uses TLS");
  return out;
}

core::Result<Certificates> load_certificates(const config::Config& config) {
  Certificates out;
  if (config.tls.http) {
    auto port = net::tls::Context::of_server(port_options(config, "http"));
    if (!port.ok()) return core::within("tls", std::move(port).error());
    out.port = std::move(*port);
  }
  if (config.tls.http || !config.tls.ca_file.empty()) {
    auto other_agents = net::tls::Context::of_client(other_agents_options(config));
    if (other_agents.ok())
      out.other_agents = std::move(*other_agents);
    else
      out.unusable = core::within("tls", std::move(other_agents).error());
    if (out.unusable && config.tls.http) return *out.unusable;
  }
  return out;
}

}  // namespace agent
