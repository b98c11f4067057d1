// SPDX-License-Identifier: MPL-2.0
#include <openssl/ssl.h>

#include <chrono>
#include <memory>

#include "net/tls/session.h"
#include "net/tls/tickets.h"
#include "tests/unit/net/tls/authority.h"

namespace resumption_test {

using namespace std::chrono_literals;
using net::tls::Context;
using net::tls::ContextPtr;
using net::tls::ServerOptions;
using net::tls::Session;
using support::Authority;

// A connection whose handshake has ended, well or not.
struct Pair {
  Session client, server;
  std::string refusal;

  Pair(const ContextPtr& dialing, const ContextPtr& accepting, const std::string& host = "")
      : client(dialing, host), server(accepting) {
    bool client_done = false, server_done = false;
    step(client, client_done, {});
    for (int turn = 0; turn < 3; ++turn) {
      step(server, server_done, client.take_output());
      step(client, client_done, server.take_output());
    }
    REQUIRE((!refusal.empty() || (client_done && server_done)));
  }
  void step(Session& side, bool& done, const core::Bytes& bytes) {
    if (!refusal.empty()) return;
    if (!done) {
      const auto shaken = side.shake_hands(bytes);
      if (!shaken.ok()) refusal = shaken.error().detail;
      done = shaken.ok() && *shaken;
    } else if (const auto received = side.receive(bytes); !received.ok()) {
      refusal = received.error().detail;
    }
  }
  std::string outcome() const {
    if (!refusal.empty()) return refusal;
    REQUIRE(client.resumed() == server.resumed());
    return server.resumed() ? "resumed" : "full";
  }
  void server_speaks() {
    server.send("beat");
    const auto received = client.receive(server.take_output());
    REQUIRE(received.ok());
    REQUIRE(received->bytes == "beat");
  }
};

std::string visit(const ContextPtr& dialing, const ContextPtr& accepting, const std::string& host = "") {
  return Pair(dialing, accepting, host).outcome();
}

// Servers that hold the key of their authority, and whose tickets go by a clock that the test sets.
struct Cluster {
  Authority authority;
  std::shared_ptr<core::Duration> ahead = std::make_shared<core::Duration>();

  ServerOptions options(const std::string& name, core::Duration life = 48h) const {
    const auto files = authority.sign({.name = name, .names = {"server.global.nomad"}, .life = life});
    const auto clock = [by = ahead] {
      return core::WallTime{} + (std::chrono::system_clock::now().time_since_epoch() + *by);
    };
    return {.cert_file = files.certificate,
            .key_file = files.key,
            .ca_file = authority.ca_file(),
            .verify_client = true,
            .tickets = {.scope = "rpc global",
                        .ca_key_file = authority.write("ca-key.pem", authority.own().key),
                        .reused = true,
                        .clock = clock}};
  }
  static ContextPtr start(const ServerOptions& options) {
    auto made = Context::of_server(options);
    REQUIRE(made.ok());
    return *made;
  }
  ContextPtr server(const std::string& name, core::Duration life = 48h) const {
    return start(options(name, life));
  }
  ContextPtr client(core::Duration life = 48h, bool resume = true) const {
    const auto files = authority.sign({.name = "node", .names = {"client.global.nomad"}, .life = life});
    return authority.client(
        {.cert_file = files.certificate, .key_file = files.key, .any_name = true, .resume = resume});
  }
};

TEST_CASE("a client resumes at a server that it has never met, and after a restart", "[tls][resumption]") {
  const Cluster cluster;
  const auto client = cluster.client();
  auto first = cluster.options("one");
  first.tickets.reused = GENERATE(false, true);
  CHECK(visit(client, Cluster::start(first)) == "full");
  CHECK(visit(client, Cluster::start(first)) == "resumed");
  const auto other = cluster.server("two");
  Pair pair(client, other);
  CHECK(pair.outcome() == "resumed");
  CHECK(pair.server.peer_names() == std::vector<std::string>{"client.global.nomad", "node"});
  pair.server_speaks();
  CHECK(visit(client, other) == "resumed");
  CHECK(client->handshakes().full == 1);
  CHECK(client->handshakes().resumed == 3);
  CHECK(other->handshakes().resumed == 2);

  CHECK(visit(client, other, "another.host") == "full");
  const auto forgetful = cluster.client(48h, false);
  CHECK(visit(forgetful, other) == "full");
  CHECK(visit(forgetful, other) == "full");
}

TEST_CASE("without the key of the authority, tickets go with the server's own key", "[tls][resumption]") {
  const Cluster cluster;
  const auto client = cluster.client();
  auto one = cluster.options("one"), two = cluster.options("two");
  one.tickets.ca_key_file = two.tickets.ca_key_file = "";
  CHECK(visit(client, Cluster::start(one)) == "full");
  CHECK(visit(client, Cluster::start(one)) == "resumed");
  CHECK(visit(client, Cluster::start(two)) == "full");

  two.tickets.scope = "";
  const auto alone = Cluster::start(two);
  CHECK(visit(client, alone) == "full");
  CHECK(visit(client, alone) == "resumed");
  CHECK(visit(client, Cluster::start(two)) == "full");
}

TEST_CASE("a ticket is worthless where other rules hold", "[tls][resumption]") {
  const Cluster cluster;
  const auto client = cluster.client();
  auto other = cluster.options("two");
  SECTION("at another listener, or in another region") {
    other.tickets.scope = GENERATE("http global", "rpc eu");
    CHECK(visit(client, cluster.server("one")) == "full");
    CHECK(visit(client, Cluster::start(other)) == "full");
  }
  SECTION("where a certificate is now required") {
    const auto nobody = cluster.authority.client({.any_name = true, .resume = true});
    auto open = other;
    open.verify_client = false;
    CHECK(visit(nobody, Cluster::start(open)) == "full");
    CHECK(visit(nobody, Cluster::start(open)) == "resumed");
    CHECK(visit(nobody, Cluster::start(other)) == "tls: client didn't provide a certificate");
  }
  SECTION("where its authority is no longer trusted, though the server has kept its key") {
    const Authority next;
    other.tickets.ca_key_file = "";
    CHECK(visit(client, Cluster::start(other)) == "full");
    other.ca_file = next.ca_file();
    CHECK(visit(client, Cluster::start(other)) == "x509: certificate signed by unknown authority");
  }
  SECTION("at a server whose certificate the client would refuse") {
    CHECK(visit(client, cluster.server("one")) == "full");
    CHECK(visit(client, cluster.server("old", -1s)) == "x509: certificate has expired or is not yet valid");
    const Authority foreign;
    const auto files = foreign.sign({.name = "two", .names = {"server.global.nomad"}, .days = 1});
    other.cert_file = files.certificate;
    other.key_file = files.key;
    CHECK(visit(client, Cluster::start(other)) == "x509: certificate signed by unknown authority");
  }
}

// OpenSSL verifies by the system's clock, so here the full handshake still succeeds.
TEST_CASE("a session ends with the client's certificate, however often it was resumed", "[tls][resumption]") {
  const Cluster cluster;
  auto options = cluster.options("one");
  options.tickets.reused = false;
  const auto server = Cluster::start(options), client = cluster.client(1h);
  CHECK(visit(client, server) == "full");
  *cluster.ahead = 50min;
  CHECK(visit(client, server) == "resumed");
  CHECK(visit(client, server) == "resumed");
  *cluster.ahead = 61min;
  CHECK(visit(client, server) == "full");
}

TEST_CASE("a session ends with the authority of the client's certificate", "[tls][resumption]") {
  const Cluster cluster;
  const auto server = cluster.server("one", 100h), client = cluster.client(100h);
  *cluster.ahead = 47h;
  CHECK(visit(client, server) == "full");
  CHECK(visit(client, server) == "resumed");
  *cluster.ahead = 49h;
  CHECK(visit(client, server) == "full");
}

TEST_CASE("the keys of tickets rotate, and an open connection keeps its ticket fresh", "[tls][resumption]") {
  const Cluster cluster;
  const auto one = cluster.server("one"), two = cluster.server("two");
  const auto away = cluster.client(), connected = cluster.client();
  CHECK(visit(away, one) == "full");
  CHECK(visit(connected, one) == "full");
  Pair open(connected, GENERATE(false, true) ? one : cluster.server("three"));
  CHECK(open.outcome() == "resumed");

  *cluster.ahead = 2 * net::tls::kTicketRenewal;
  open.server_speaks();
  open.server_speaks();
  CHECK(visit(away, two) == "resumed");

  *cluster.ahead = net::tls::kTicketLife + net::tls::kTicketKeyPeriod;
  CHECK(visit(away, two) == "full");
  CHECK(visit(connected, two) == "resumed");
}

TEST_CASE("a server does not send the root of its certificate", "[tls][session]") {
  const Cluster cluster;
  Session client(cluster.client());
  REQUIRE(client.shake_hands({}).ok());
  const auto hello = client.take_output();
  const auto answer_size = [&](const ServerOptions& options) {
    Session server(Cluster::start(options));
    REQUIRE(server.shake_hands(hello).ok());
    return server.take_output().size();
  };
  auto options = cluster.options("one");
  const auto alone = answer_size(options);
  const auto own = net::tls::read_pem(options.cert_file).value();
  options.cert_file = cluster.authority.write("chain.pem", own + cluster.authority.own().certificate);
  CHECK(answer_size(options) > alone + 200);  // unless its file has it
}

// A client that OpenSSL's own calls set up, as other programs do.
struct Stranger {
  std::unique_ptr<SSL_CTX, net::tls::FreeWith<SSL_CTX_free>> context{SSL_CTX_new(TLS_client_method())};
  std::unique_ptr<SSL_SESSION, net::tls::FreeWith<SSL_SESSION_free>> session;
  int group = 0;

  Stranger(const char* groups, int version) {
    REQUIRE(SSL_CTX_set1_groups_list(context.get(), groups) == 1);
    SSL_CTX_set_max_proto_version(context.get(), version);
  }
  // Returns whether the session was resumed.
  bool visit(const ContextPtr& accepting) {
    const std::unique_ptr<SSL, net::tls::FreeWith<SSL_free>> ssl(SSL_new(context.get()));
    BIO *in = BIO_new(BIO_s_mem()), *out = BIO_new(BIO_s_mem());
    SSL_set_bio(ssl.get(), in, out);
    SSL_set_connect_state(ssl.get());
    SSL_set_session(ssl.get(), session.get());
    Session server(accepting);
    bool done = false;
    for (int turn = 0; turn < 5; ++turn) {
      char ignored = 0;
      SSL_read(ssl.get(), &ignored, 1);
      core::Bytes bytes(BIO_ctrl_pending(out), '\0');
      BIO_read(out, bytes.data(), static_cast<int>(bytes.size()));
      if (!done) done = server.shake_hands(bytes).value();
      bytes = server.take_output();
      BIO_write(in, bytes.data(), static_cast<int>(bytes.size()));
    }
    REQUIRE(done);
    group = static_cast<int>(SSL_get_negotiated_group(ssl.get()));
    session.reset(SSL_SESSION_dup(SSL_get_session(ssl.get())));
    return server.resumed();
  }
};

TEST_CASE("a server moves a client to a cheap group, if the client has one", "[tls][groups]") {
  const Authority authority;
  const auto server = authority.server();
  const auto agreed = [&](const char* groups) {
    Stranger client(groups, TLS1_3_VERSION);
    client.visit(server);
    return client.group;
  };
  CHECK(agreed("P-384:P-521:X25519") == NID_X25519);
  CHECK(agreed("P-384:P-256") == NID_X9_62_prime256v1);
  CHECK(agreed("P-256:X25519") == NID_X9_62_prime256v1);
  CHECK(agreed("P-384") == NID_secp384r1);
}

TEST_CASE("only tickets of TLS 1.3 outlive a server, and none allows early data", "[tls][resumption]") {
  const Cluster cluster;
  auto options = cluster.options("one");
  options.verify_client = options.tickets.reused = false;
  const int version = GENERATE(TLS1_2_VERSION, TLS1_3_VERSION);
  Stranger client("P-384:X25519:P-256", version);
  const auto server = Cluster::start(options);
  CHECK_FALSE(client.visit(server));
  CHECK(SSL_SESSION_get_max_early_data(client.session.get()) == 0);
  CHECK(client.visit(server));
  CHECK(client.visit(Cluster::start(options)) == (version == TLS1_3_VERSION));
}

}  // namespace resumption_test
