// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/tls.h"

#include "tests/support/rpc_loopback.h"
#include "tests/unit/net/tls/authority.h"

using net::rpc::Role;
using net::rpc::Tls;
using support::Authority;
using support::RpcLoopback;

namespace {

std::shared_ptr<Tls> tls_of(const Authority& signer, const std::string& name, const Authority& trusted) {
  const auto files = signer.sign({.name = name, .names = {name, "localhost"}, .days = 2});
  const auto accepting = net::tls::Context::of_server({.cert_file = files.certificate,
                                                       .key_file = files.key,
                                                       .ca_file = trusted.ca_file(),
                                                       .verify_client = true});
  REQUIRE(accepting.ok());
  const auto dialing =
      trusted.client({.cert_file = files.certificate, .key_file = files.key, .any_name = true});
  return std::make_shared<Tls>(Tls{{.accepting = *accepting, .dialing = dialing, .verify_names = true}});
}

// A server of region "c", and a pool that can be made anew for each kind of peer.
struct Mutual {
  explicit Mutual(RpcLoopback::Credentials key = nullptr, const std::string& name = "server.c.nomad",
                  Role role = Role::server)
      : own(with(name)), rpc(std::move(key), {.hello = {role, "c", "s", "1"}, .tls = own}) {}
  std::shared_ptr<Tls> with(const std::string& name) const { return tls_of(authority, name, authority); }
  // The error of a call; empty if it succeeds.
  std::string refusal(std::shared_ptr<Tls> tls, Role role = Role::client, const std::string& region = "c") {
    auto options = rpc.pool_options();
    options.hello = {role, region, "n", "1"};
    options.tls = std::move(tls);
    rpc.pool.emplace(rpc.t.loop, options, core::Rng(1));
    return refusal_now();
  }
  std::string refusal_now() {
    const auto answer = rpc.call(RpcLoopback::kEcho, "x");
    return answer.ok() ? "" : answer.error().detail;
  }
  Authority authority;
  std::shared_ptr<Tls> own;
  RpcLoopback rpc;
};

}  // namespace

TEST_CASE("a certificate allows the role and region that it names", "[rpc][tls]") {
  struct Case {
    const char* name;
    Role role;
    bool verified, unverified;
  };
  const auto one = GENERATE(
      Case{"server.eu.nomad", Role::server, true, true}, Case{"server.eu.nomad", Role::client, true, true},
      Case{"server.eu.nomad", Role::neighbour, true, true}, Case{"client.eu.nomad", Role::client, true, true},
      Case{"client.eu.nomad", Role::server, false, false},
      Case{"client.us.nomad", Role::neighbour, false, false},
      Case{"cli.eu.nomad", Role::server, false, false}, Case{"cli.eu.nomad", Role::cli, false, true},
      Case{"server.us.nomad", Role::server, false, true}, Case{"client.us.nomad", Role::client, false, true},
      Case{"*.eu.nomad", Role::server, false, true}, Case{"host.example", Role::server, false, true});
  CAPTURE(one.name, to_string(one.role));
  CHECK(net::rpc::check_certificate({"localhost", one.name}, one.role, "eu", true).ok() == one.verified);
  CHECK(net::rpc::check_certificate({"localhost", one.name}, one.role, "eu", false).ok() == one.unverified);
}

TEST_CASE("a server with TLS serves only certificates of its authority, in their roles", "[rpc][tls]") {
  Mutual m;
  CHECK(m.refusal(m.with("client.c.nomad")).empty());
  const core::Bytes large(3 << 20, 'x');
  CHECK(m.rpc.call(RpcLoopback::kEcho, large).value() == large);
  CHECK(m.refusal(m.with("server.c.nomad"), Role::server).empty());
  CHECK_THAT(m.refusal(nullptr), Catch::Contains("RPC without TLS is refused"));
  CHECK_THAT(m.refusal(m.with("client.c.nomad"), Role::server), Catch::Contains("not server.c.nomad"));
  CHECK_THAT(m.refusal(m.with("server.d.nomad"), Role::server), Catch::Contains("not server.c.nomad"));
  CHECK_THAT(m.refusal(m.with("client.d.nomad"), Role::neighbour, "d"),
             Catch::Contains("not server.d.nomad"));
  const Authority stranger;
  CHECK_FALSE(m.refusal(tls_of(stranger, "server.c.nomad", m.authority), Role::server).empty());
  auto anonymous = m.with("client.c.nomad");
  anonymous->settings.dialing = m.authority.client({.any_name = true});
  CHECK_FALSE(m.refusal(anonymous).empty());
}

TEST_CASE("a client's certificate does not pass for the server that was dialed", "[rpc][tls]") {
  const auto claimed = GENERATE(Role::server, Role::client, Role::neighbour);
  Mutual m(nullptr, "client.c.nomad", claimed);
  CHECK_THAT(m.refusal(m.with("server.c.nomad"), Role::server),
             Catch::Contains(claimed == Role::server ? "not server.c.nomad" : "peer is not a server"));
}

TEST_CASE("while a cluster is converted, agents with and without TLS talk to each other", "[rpc][tls]") {
  Mutual m(GENERATE(false, true) ? RpcLoopback::server_credentials() : nullptr);
  const auto client = m.with("client.c.nomad");
  SECTION("the server has TLS") {
    m.own->settings.upgrading = true;
    CHECK(m.refusal(client).empty());
    CHECK(m.refusal(nullptr).empty());
    m.own->settings.upgrading = false;
    if (GENERATE(false, true)) {
      m.rpc.server->close_unfit();
      m.rpc.server->each([](net::rpc::Connection& peer) { CHECK(peer.check_tls().ok()); });
    }
    CHECK_FALSE(m.refusal_now().empty());
  }
  SECTION("the client has TLS") {
    m.own->settings = {};
    CHECK_THAT(m.refusal(client), Catch::Contains("peer does not speak TLS"));
    client->settings.upgrading = true;
    CHECK(m.refusal(client).empty());
  }
}

TEST_CASE("with TLS the cluster key is not needed, and admits nobody", "[rpc][tls]") {
  Mutual m(RpcLoopback::server_credentials());
  CHECK_THAT(m.refusal(nullptr), Catch::Contains("RPC without TLS is refused"));
  CHECK_THAT(m.refusal(nullptr, Role::server), Catch::Contains("RPC without TLS is refused"));
  auto options = m.rpc.pool_options();
  options.credentials = nullptr;
  m.rpc.pool.emplace(m.rpc.t.loop, options, core::Rng(1));
  CHECK_THAT(m.refusal_now(), Catch::Contains("RPC without TLS is refused"));
  options.tls = m.with("client.c.nomad");
  m.rpc.pool.emplace(m.rpc.t.loop, options, core::Rng(1));
  CHECK(m.refusal_now().empty());
}

TEST_CASE("connections outlast a new certificate, but not a new authority", "[rpc][tls]") {
  Mutual m;
  REQUIRE(m.refusal(m.with("client.c.nomad")).empty());
  m.own->settings = m.with("server.c.nomad")->settings;
  m.rpc.server->close_unfit();
  CHECK(m.rpc.server->connections() == 1);
  m.own->settings.authority = "another";
  m.rpc.server->close_unfit();
  CHECK(m.rpc.server->connections() == 0);
}
