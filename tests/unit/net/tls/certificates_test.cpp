// SPDX-License-Identifier: MPL-2.0
#include "net/tls/certificates.h"

#include "net/tls/session.h"
#include "tests/unit/net/tls/authority.h"

using net::tls::make_authority;
using net::tls::make_certificate;
using net::tls::read_certificate;
using support::Authority;

TEST_CASE("a certificate says who it is for, who signed it, and until when", "[tls][certificates]") {
  const Authority authority;
  const auto made = make_certificate({.name = "server.global.nomad",
                                      .names = {"server.global.nomad", "localhost"},
                                      .addresses = {"127.0.0.1", "::1"},
                                      .days = 1},
                                     authority.own());
  REQUIRE(made.ok());
  const auto facts = read_certificate(made->certificate);
  REQUIRE(facts.ok());
  CHECK(facts->subject == "CN=server.global.nomad");
  CHECK(facts->issuer == "Test CA");
  CHECK(facts->names == std::vector<std::string>{"server.global.nomad", "localhost"});
  CHECK(facts->addresses == std::vector<std::string>{"127.0.0.1", "::1"});
  CHECK(facts->expires.ends_with("+0000 UTC"));
  CHECK_FALSE(facts->serial_number.empty());
}

TEST_CASE("an authority has a name of its own unless it is given one", "[tls][certificates]") {
  const auto made = make_authority({.name = "", .subject = {{"C", "CH"}, {"O", "A, B"}}, .days = 1});
  REQUIRE(made.ok());
  const auto facts = read_certificate(made->certificate);
  REQUIRE(facts.ok());
  CHECK(facts->issuer == "Nomad Agent CA " + facts->serial_number);
  CHECK(facts->subject.ends_with("O=A\\, B,C=CH"));
  CHECK_FALSE(make_authority({.name = "", .subject = {{"C", "Switzerland"}}, .days = 1}).ok());
}

TEST_CASE("what cannot be signed is refused with the reason", "[tls][certificates]") {
  const Authority one, other;
  const auto why = [](const net::tls::CertificatePlan& plan, const net::tls::Certificate& authority) {
    const auto made = make_certificate(plan, authority);
    return made.ok() ? "" : made.error().detail;
  };
  CHECK(why({.name = "a", .names = {"a"}, .days = 1}, one.own()).empty());
  CHECK(why({.name = "a", .names = {"a,DNS:b"}, .days = 1}, one.own()) == "\"a,DNS:b\" is not a DNS name");
  CHECK_FALSE(why({.name = "a", .names = {"a"}, .addresses = {"1.2.3"}, .days = 1}, one.own()).empty());
  CHECK(why({.name = "a", .names = {"a"}, .days = 1}, {one.own().certificate, other.own().key}) ==
        "the CA key does not match the CA certificate");
  const auto leaf = make_certificate({.name = "a", .names = {"a"}, .days = 1}, one.own());
  REQUIRE(leaf.ok());
  CHECK(why({.name = "b", .names = {"b"}, .days = 1}, *leaf) ==
        "the certificate given as CA is not a CA certificate");
  CHECK(why({.name = "a", .names = {"a"}, .days = 1}, {"nonsense", ""}).starts_with("CA certificate: "));
  CHECK_FALSE(read_certificate("").ok());
}

TEST_CASE("an authority of some domains signs nothing that is believed elsewhere", "[tls][certificates]") {
  const auto bound = make_authority({.name = "bound", .domains = {"example.org", "localhost"}, .days = 1});
  REQUIRE(bound.ok());
  const Authority files;
  const auto ca = files.write("bound.pem", bound->certificate);
  for (const auto& [name, believed] : {std::pair{"a.example.org", true}, {"a.example.com", false}}) {
    const auto made = make_certificate({.name = name, .names = {name}, .days = 1}, *bound);
    REQUIRE(made.ok());
    const auto server = net::tls::Context::of_server({.cert_file = files.write("s.pem", made->certificate),
                                                      .key_file = files.write("s-key.pem", made->key),
                                                      .ca_file = {}});
    const auto client = net::tls::Context::of_client({.ca_file = ca});
    REQUIRE(server.ok());
    REQUIRE(client.ok());
    net::tls::Session there(*server), here(*client, name);
    REQUIRE(here.shake_hands({}).ok());
    REQUIRE(there.shake_hands(here.take_output()).ok());
    CHECK(here.shake_hands(there.take_output()).ok() == believed);
  }
}
