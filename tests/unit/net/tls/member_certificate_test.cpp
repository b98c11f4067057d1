// SPDX-License-Identifier: MPL-2.0
#include "net/tls/member_certificate.h"

#include <catch2/catch.hpp>

using namespace net::tls;

TEST_CASE("only a server's certificate gets its address and further names") {
  const auto authority = *make_authority({.name = "", .days = 1});
  MemberPlan plan{*public_key_of(make_key()), "global", "m.member.global.nomad", true, "10.0.0.1"};
  plan.more_names = {"nomad.example.com", "2001:DB8:0::1"};
  const auto server = *read_certificate(*certify_member(plan, authority));
  CHECK(server.names.back() == "nomad.example.com");
  CHECK(server.addresses == std::vector<std::string>{"127.0.0.1", "::1", "10.0.0.1", "2001:db8::1"});
  CHECK(has_names_of(server, plan));
  plan.more_names.pop_back();
  CHECK_FALSE(has_names_of(server, plan));
  plan.server = false;
  const auto client = *read_certificate(*certify_member(plan, authority));
  CHECK(client.names == std::vector<std::string>{"client.global.nomad", plan.member, "localhost"});
  CHECK(client.addresses.size() == 2);
}

TEST_CASE("a further name cannot be that of an agent") {
  for (const char* name : {"nomad.example.com", "*.example.com", "one", "203.0.113.7", "::1"})
    CHECK(check_alt_name(name).ok());
  for (const char* name :
       {"", "a..b", "a.", "a b", "a,DNS:b", "*", "1.2.3", "server.eu.nomad", "x.member.global.NOMAD"})
    CHECK_FALSE(check_alt_name(name).ok());
}

TEST_CASE("of two CAs in the files, the first certificate signs") {
  const auto one = *make_authority({.name = "", .days = 1}), two = *make_authority({.name = "", .days = 1});
  const Certificate both{two.certificate + one.certificate, one.key + two.key};
  const auto made = make_certificate({.name = "a", .names = {"a"}}, both)->certificate;
  CHECK(signed_by(made, two.certificate));
  CHECK_FALSE(signed_by(made, one.certificate));
  CHECK(certificates_in(both.certificate) == std::vector{two.certificate, one.certificate});
  CHECK(*key_for(two.certificate, both.key) == two.key);
  CHECK_FALSE(key_for(two.certificate, one.key).ok());
}
