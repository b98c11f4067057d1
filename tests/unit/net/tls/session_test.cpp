// SPDX-License-Identifier: MPL-2.0
#include "net/tls/session.h"

#include <algorithm>

#include "tests/unit/net/tls/authority.h"

using core::Bytes;
using net::tls::ClientOptions;
using net::tls::ServerOptions;
using net::tls::Session;
using support::Authority;

namespace {

// What the two sides of a handshake say of it, and of what comes behind it; their bytes come in pieces of
// `size`.
struct Outcome {
  core::Result<bool> client = false, server = false;
};
Outcome shake_hands(Session& client, Session& server, std::size_t size = 100'000) {
  Outcome out;
  const auto step = [&](Session& to, core::Result<bool>& outcome, const Bytes& bytes) {
    for (std::size_t at = 0; at < bytes.size() && outcome.ok(); at += size) {
      const auto piece = std::string_view(bytes).substr(at, size);
      if (!*outcome) {
        outcome = to.shake_hands(piece);
      } else if (const auto received = to.receive(piece); !received.ok()) {
        outcome = received.error();
      }
    }
  };
  out.client = client.shake_hands({});
  for (int turn = 0; turn < 4; ++turn) {
    step(server, out.server, client.take_output());
    step(client, out.client, server.take_output());
  }
  return out;
}

std::string refusal(const Authority& authority, const ServerOptions& server_options,
                    const ClientOptions& client_options, const std::string& host) {
  Session client(authority.client(client_options), host), server(authority.server(server_options));
  const auto outcome = shake_hands(client, server);
  if (!outcome.client.ok()) return outcome.client.error().detail;
  return outcome.server.ok() ? "" : outcome.server.error().detail;
}

}  // namespace

TEST_CASE("two sessions agree, and carry bytes both ways, however these are split", "[tls][session]") {
  const Authority authority;
  const auto size = GENERATE(1U, 7U, 100'000U);
  Session client(authority.client(), "localhost"), server(authority.server());
  const auto outcome = shake_hands(client, server, size);
  REQUIRE(outcome.client.ok());
  REQUIRE(outcome.server.ok());
  REQUIRE(*outcome.client);
  REQUIRE(*outcome.server);
  for (auto [from, to] : {std::pair{&client, &server}, {&server, &client}}) {
    const Bytes text(50'000, 'x');
    from->send(text);
    from->finish();
    const auto sent = from->take_output();
    CHECK(sent.find(text.substr(0, 16)) == Bytes::npos);
    Bytes received;
    bool finished = false;
    for (std::size_t at = 0; at < sent.size(); at += size) {
      const auto some = to->receive(std::string_view(sent).substr(at, size));
      REQUIRE(some.ok());
      received += some->bytes;
      finished = some->finished;
    }
    CHECK(received == text);
    CHECK(finished);
  }
}

TEST_CASE("a client trusts the names and addresses in a certificate of its authority", "[tls][session]") {
  const Authority authority;
  CHECK(refusal(authority, {}, {}, "localhost").empty());
  CHECK(refusal(authority, {}, {}, "127.0.0.1").empty());
  CHECK(refusal(authority, {}, {}, "10.0.0.1") ==
        "x509: certificate is valid for localhost, 127.0.0.1, not 10.0.0.1");
  CHECK(refusal(authority, {}, {}, "example.org") ==
        "x509: certificate is valid for localhost, 127.0.0.1, not example.org");
  CHECK(refusal(authority, {}, {.names = {"localhost"}}, "10.0.0.1").empty());
  CHECK(refusal(authority, {}, {.names = {"server.global.nomad", "localhost"}}, "10.0.0.1").empty());
  CHECK_FALSE(refusal(authority, {}, {.names = {"server.global.nomad"}}, "localhost").empty());
  CHECK(refusal(authority, {}, {.any_name = true}, "10.0.0.1").empty());
  CHECK(refusal(authority, {}, {.skip_verify = true}, "10.0.0.1").empty());
}

TEST_CASE("a client refuses a certificate of somebody else, or of another time", "[tls][session]") {
  const Authority own, other;
  Session client(own.client(), "localhost"), server(other.server());
  const auto unknown = shake_hands(client, server);
  REQUIRE_FALSE(unknown.client.ok());
  CHECK(unknown.client.error().detail == "x509: certificate signed by unknown authority");
  REQUIRE_FALSE(unknown.server.ok());  // it is told why
  CHECK(unknown.server.error().detail == "remote error: tls: unknown CA");

  Session late(own.client(), "localhost"), expired(own.server({}, -1));
  const auto old = shake_hands(late, expired);
  REQUIRE_FALSE(old.client.ok());
  CHECK(old.client.error().detail == "x509: certificate has expired or is not yet valid");
}

TEST_CASE("a server that verifies its clients takes only those with a certificate of its authority",
          "[tls][session]") {
  const Authority own, other;
  const ServerOptions strict{
      .cert_file = {}, .key_file = {}, .ca_file = own.ca_file(), .verify_client = true};
  CHECK(refusal(own, strict, {}, "localhost") == "remote error: tls: certificate required");
  const net::tls::CertificatePlan user{
      .name = "cli", .names = {"cli.global.nomad"}, .serves = false, .days = 1};
  const auto files = own.sign(user), foreign = other.sign(user);
  CHECK(refusal(own, strict, {.cert_file = files.certificate, .key_file = files.key}, "localhost").empty());
  CHECK(refusal(own, strict, {.cert_file = foreign.certificate, .key_file = foreign.key}, "localhost") ==
        "remote error: tls: unknown CA");

  Session client(own.client(), "localhost"), server(own.server(strict));
  const auto outcome = shake_hands(client, server);
  REQUIRE_FALSE(outcome.server.ok());
  CHECK(outcome.server.error().detail == "tls: client didn't provide a certificate");
}

TEST_CASE("a client's certificate does not do for a server", "[tls][session]") {
  const Authority authority;
  const auto files = authority.sign({.name = "cli", .names = {"localhost"}, .serves = false, .days = 1});
  const auto context =
      net::tls::Context::of_server({.cert_file = files.certificate, .key_file = files.key, .ca_file = {}});
  REQUIRE(context.ok());
  Session client(authority.client(), "localhost"), server(*context);
  CHECK_FALSE(shake_hands(client, server).client.ok());
}

TEST_CASE("versions and ciphers are those that are set", "[tls][session]") {
  const Authority authority;
  const ServerOptions one_cipher{.cert_file = {},
                                 .key_file = {},
                                 .ca_file = {},
                                 .min_version = "tls12",
                                 .cipher_suites =
                                     "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, "
                                     "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"};
  CHECK(refusal(authority, one_cipher, {}, "localhost").empty());
  CHECK(refusal(authority, {.cert_file = {}, .key_file = {}, .ca_file = {}, .min_version = "tls13"}, {},
                "localhost")
            .empty());
  const auto files = authority.sign({.name = "server", .names = {"localhost"}, .days = 1});
  const auto why = [&](std::string version, std::string ciphers) {
    const auto made = net::tls::Context::of_server({.cert_file = files.certificate,
                                                    .key_file = files.key,
                                                    .ca_file = {},
                                                    .min_version = std::move(version),
                                                    .cipher_suites = std::move(ciphers)});
    return made.ok() ? "" : made.error().detail.substr(0, made.error().detail.find(':'));
  };
  CHECK(why("ssl3", "") == "unsupported TLS version \"ssl3\"");
  CHECK(why("", "TLS_NONSENSE") == "unsupported TLS cipher \"TLS_NONSENSE\"");
  CHECK(why("", "TLS_AES_128_GCM_SHA256") == "unsupported TLS cipher \"TLS_AES_128_GCM_SHA256\"");
  CHECK(why("tls10", "").empty());
}

TEST_CASE("who does not speak TLS is told from who does", "[tls][session]") {
  const Authority authority;
  Session client(authority.client(), "localhost"), server(authority.server());
  const auto answered = client.shake_hands("HTTP/1.1 400 Bad Request\r\n\r\n");
  REQUIRE_FALSE(answered.ok());
  CHECK(answered.error().detail == "http: server gave HTTP response to HTTPS client");
  CHECK_FALSE(server.shake_hands("GET / HTTP/1.1\r\n\r\n").ok());
  CHECK(net::tls::begins_handshake('\x16'));
  CHECK_FALSE(net::tls::begins_handshake('G'));
}

TEST_CASE("changed bytes end a session", "[tls][session]") {
  const Authority authority;
  Session client(authority.client(), "localhost"), server(authority.server());
  REQUIRE(shake_hands(client, server).server.ok());
  client.send("a secret");
  auto sent = client.take_output();
  sent.back() = static_cast<char>(sent.back() ^ 1);
  CHECK_FALSE(server.receive(sent).ok());
  CHECK_FALSE(server.take_output().empty());  // an alert
}

TEST_CASE("errors in files name the file and what is wrong with it", "[tls][context]") {
  const Authority authority;
  const auto files = authority.sign({.name = "one", .names = {"localhost"}, .days = 1});
  const auto other = authority.sign({.name = "two", .names = {"localhost"}, .days = 1});
  const auto nonsense = authority.write("nonsense", "nonsense"), empty = authority.write("empty", "");
  const auto why = [](std::string certificate, std::string key, std::string ca = "") {
    const auto made = net::tls::Context::of_server({.cert_file = std::move(certificate),
                                                    .key_file = std::move(key),
                                                    .ca_file = ca,
                                                    .verify_client = !ca.empty()});
    return made.ok() ? "" : made.error().detail;
  };
  CHECK(why(files.certificate, files.key).empty());
  CHECK(why("/nowhere", files.key) == "/nowhere: No such file or directory");
  CHECK(why(files.certificate, empty) == empty + ": the file is empty");
  CHECK(why(nonsense, files.key).starts_with(nonsense + ": no usable certificate in PEM format"));
  CHECK(why(files.certificate, nonsense).starts_with(nonsense + ": no usable key without a passphrase"));
  CHECK(why(files.certificate, other.key) ==
        other.key + ": the key does not match the certificate in " + files.certificate);
  CHECK(why(files.certificate, files.key, nonsense)
            .starts_with(nonsense + ": no usable certificate in PEM format"));
}

TEST_CASE("a folder of certificates is trusted as a whole", "[tls][context]") {
  const Authority authority;
  const auto file = authority.ca_file();
  authority.write("notes.txt", "no certificate");
  const auto folder = file.substr(0, file.rfind('/'));
  const auto trusting = net::tls::Context::of_client({.ca_path = folder});
  REQUIRE(trusting.ok());
  Session client(*trusting, "localhost"), server(authority.server());
  CHECK(shake_hands(client, server).client.ok());
  test::TempDir nothing;
  CHECK_FALSE(net::tls::Context::of_client({.ca_path = nothing.path()}).ok());
}
