// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/renewal.h"

#include <catch2/catch.hpp>

using namespace core;
using model::CaPhase;
using server::CertificateRenewal;

namespace {

constexpr Duration kCertificateLife = 1000h;

// An agent with a fresh certificate of the CA "A", and its cluster.
struct RenewingAgent {
  explicit RenewingAgent(bool signs) {
    held.signs = signs;
    held.authorities = {"A"};
    held.address = standing.address = "10.0.0.1:4646";
    standing.listed = true;
    standing.ask_again = 5s;
    issue();
    standing.expires = {held.expires};
  }
  void issue() {
    held.valid_from = held.issued = now.wall;
    held.expires = now.wall + kCertificateLife;
    held.names_fit = true;
    issuer = held.authorities.front();
  }
  Result<std::variant<Unit, server::Standing>> answer(const CertificateRenewal::Request& request) {
    if (std::holds_alternative<CertificateRenewal::Sign>(request)) {
      story += "sign ";
      issue();
    } else if (const auto* adopt = std::get_if<CertificateRenewal::Adopt>(&request)) {
      story += "adopt ";
      held.authorities = adopt->authorities;
    } else if (const auto* ask = std::get_if<server::AskStanding>(&request)) {
      if (!has_leader) return Error{Errc::no_leader, "no leader"};
      if (ask->completed != 0) story += "report ";
      standing.awaited = standing.awaited && ask->completed != standing.step;
      return {standing};
    } else {
      story += "ask ";
      if (!has_leader) return Error{Errc::no_leader, "no leader"};
      issue();
      standing.expires = {held.expires};
      standing.address = held.address;
    }
    return {Unit{}};
  }
  void feed(const CertificateRenewal::Input& input) {
    for (const auto& call : renewal.step(input, now).started)
      feed(CertificateRenewal::Replied{call.id, answer(call.request)});
  }
  std::string run(Duration time) {
    const auto end = now.at + time;
    for (feed(CertificateRenewal::Changed{}); *renewal.next_deadline() <= end;
         feed(CertificateRenewal::Wake{}))
      now = {*renewal.next_deadline(), now.wall + (*renewal.next_deadline() - now.at)};
    return std::exchange(story, "");
  }
  void enter(CaPhase phase, const std::string& old = "A") {
    standing.phase = phase;
    standing.awaited = under_way(phase);
    standing.old_authority = old;
    standing.new_authority = "B";
    ++standing.step;
  }

  CertificateRenewal::Now now{{}, WallTime{1} + 100000h};
  server::HeldCertificate held;
  server::Standing standing;
  std::string issuer, story;
  bool has_leader = true;
  CertificateRenewal renewal{[this]() -> Result<server::HeldCertificate> {
                               held.by_signer = issuer == held.authorities.front();
                               return held;
                             },
                             {}};
};

using Authorities = std::vector<std::string>;

}  // namespace

TEST_CASE("a certificate is renewed after half of its life") {
  RenewingAgent agent(GENERATE(false, true));
  agent.now.wall = agent.now.wall + (kCertificateLife / 2 - 1min);
  CHECK(agent.run(50s).empty());
  CHECK(agent.run(1min) == "ask ");
}

TEST_CASE("a server signs its own certificate without a leader, and records it later") {
  RenewingAgent server(true);
  server.has_leader = false;
  SECTION("expired") { server.now.wall = server.now.wall + 2 * kCertificateLife; }
  SECTION("not valid yet") { server.now.wall = server.now.wall + -24h; }
  SECTION("another address") {
    server.held.names_fit = false;
    server.held.address = "10.0.0.2:4646";
  }
  CHECK(server.run(1min) == "sign ");
  server.has_leader = true;
  CHECK(server.run(1min) == "ask ");
}

TEST_CASE("a client asks when its certificate is not valid yet, or it has moved") {
  RenewingAgent client(false);
  SECTION("not valid yet") { client.now.wall = client.now.wall + -24h; }
  SECTION("moved") { client.held.address = "10.0.0.2:4646"; }
  CHECK(client.run(1min) == "ask ");
}

TEST_CASE("failed renewals become rare") {
  RenewingAgent client(false);
  client.has_leader = false;
  client.now.wall = client.now.wall + kCertificateLife;
  CHECK(client.run(10min).size() > 10 * std::string("ask ").size());
  client.run(30min);
  CHECK(client.run(20min).size() <= 4 * std::string("ask ").size());
}

TEST_CASE("a server that knows of its removal signs nothing") {
  RenewingAgent server(true);
  server.standing.removed = true;
  server.run(1s);
  server.now.wall = server.now.wall + 2 * kCertificateLife;
  CHECK(server.run(1min).empty());
}

TEST_CASE("an agent follows a rotation, and keeps CAs that it does not concern") {
  RenewingAgent agent(false);
  agent.held.authorities = {"A", "other"};
  agent.enter(CaPhase::trust);
  CHECK(agent.run(10s) == "adopt report ");
  CHECK(agent.held.authorities == Authorities{"A", "B", "other"});
  agent.enter(CaPhase::issue);
  CHECK(agent.run(10s) == "adopt ask report ");
  CHECK(agent.issuer == "B");
  agent.enter(CaPhase::retire);
  CHECK(agent.run(10s) == "adopt report ");
  CHECK(agent.held.authorities == Authorities{"B", "other"});
}

TEST_CASE("an agent ignores a restored rotation whose CA it does not trust") {
  RenewingAgent agent(true);
  agent.enter(GENERATE(CaPhase::trust, CaPhase::issue, CaPhase::done), "earlier");
  CHECK(agent.run(1min).empty());
}
