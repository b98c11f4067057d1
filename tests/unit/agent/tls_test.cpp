// SPDX-License-Identifier: MPL-2.0
#include "agent/tls.h"

#include <cstdlib>

#include "net/tls/session.h"
#include "tests/unit/net/tls/authority.h"

using net::tls::Session;
using support::Authority;

namespace {

// What a client says about a server with this certificate; empty: it takes it.
std::string refusal(const net::tls::ContextPtr& client, const std::string& host,
                    const net::tls::ContextPtr& server) {
  Session near(client, host), far(server);
  auto result = near.shake_hands({});
  while (result.ok() && !*result) {
    REQUIRE(far.shake_hands(near.take_output()).ok());
    result = near.shake_hands(far.take_output());
  }
  return result.ok() ? "" : result.error().detail;
}

}  // namespace

TEST_CASE("other agents are known by the cluster's authority, or by one of the system and their address",
          "[agent][tls]") {
  const Authority authority;
  const auto files = authority.sign({.name = "agent", .names = {"agent"}, .days = 2});
  agent::config::Config config;
  config.region = "global";
  config.tls.http = true;
  config.tls.cert_file = files.certificate;
  config.tls.key_file = files.key;
  const auto other_agents = [&] {
    const auto loaded = agent::load_certificates(config);
    REQUIRE(loaded.ok());
    return loaded->other_agents;
  };
  const auto server = authority.server();  // for localhost and 127.0.0.1

  REQUIRE(::setenv("SSL_CERT_FILE", authority.ca_file().c_str(), 1) == 0);
  CHECK(refusal(other_agents(), "127.0.0.1", server).empty());
  CHECK(refusal(other_agents(), "10.0.0.1", server) ==
        "x509: certificate is valid for localhost, 127.0.0.1, not 10.0.0.1");
  ::unsetenv("SSL_CERT_FILE");

  config.tls.ca_file = authority.ca_file();
  CHECK(refusal(other_agents(), "10.0.0.1", server).empty());
  config.tls.verify_server_hostname = true;
  CHECK(refusal(other_agents(), "127.0.0.1", server) ==
        "x509: certificate is valid for localhost, 127.0.0.1, not server.global.nomad, client.global.nomad");
}

TEST_CASE("an agent that speaks plain HTTP does without unusable certificates", "[agent][tls]") {
  agent::config::Config config;
  config.tls.ca_file = "/nowhere.pem";
  const auto loaded = agent::load_certificates(config);
  REQUIRE(loaded.ok());
  CHECK(loaded->other_agents == nullptr);
  REQUIRE(loaded->unusable);
  CHECK(loaded->unusable->detail == "tls: /nowhere.pem: No such file or directory");
  config.tls.http = true;
  CHECK_FALSE(agent::load_certificates(config).ok());
}

TEST_CASE("an agent whose certificate does not allow its role does not start", "[agent][tls]") {
  const Authority authority;
  const auto files =
      authority.sign({.name = "client.global.nomad", .names = {"client.global.nomad"}, .days = 2});
  agent::config::Config config;
  config.region = "global";
  config.tls.rpc = true;
  config.tls.verify_server_hostname = GENERATE(false, true);
  config.tls.ca_file = authority.ca_file();
  config.tls.cert_file = files.certificate;
  config.tls.key_file = files.key;
  CHECK(agent::load_rpc_tls(config).value().required());
  config.server.enabled = true;
  const auto refused = agent::load_rpc_tls(config);
  REQUIRE_FALSE(refused.ok());
  CHECK(refused.error().detail == "tls: " + files.certificate +
                                      ": not the certificate of a server: x509: certificate is valid for "
                                      "client.global.nomad, not server.global.nomad");
}

TEST_CASE("TLS settings that do less than they seem to are warned of", "[agent][tls]") {
  auto tls = agent::config::defaults().tls;
  CHECK(agent::tls_warnings(tls).empty());
  tls.cert_file = "a.pem";
  CHECK(agent::tls_warnings(tls).size() == 1);
  tls.rpc = tls.verify_server_hostname = true;
  CHECK(agent::tls_warnings(tls).empty());
  tls.rpc_upgrade_mode = true;
  tls.verify_server_hostname = false;
  CHECK(agent::tls_warnings(tls).size() == 2);
}
