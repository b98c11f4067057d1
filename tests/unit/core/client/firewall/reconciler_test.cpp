// SPDX-License-Identifier: MPL-2.0
#include "core/client/firewall/reconciler.h"

#include <catch2/catch.hpp>

using namespace core::client::firewall;

namespace {

const Endpoint kWeb{.id = "web", .address = {"172.26.64.2", ""}, .ports = {{8080, 80, "tcp", "10.0.0.1"}}};

// Answers the actions of a node that lacks nft until the machine rests.
std::vector<Reconciler::Answer> without_nft(Reconciler& machine, Reconciler::Input input) {
  std::vector<Reconciler::Answer> answers;
  for (;;) {
    const auto out = machine.step(input, {core::Instant{}});
    answers.insert(answers.end(), out.answers.begin(), out.answers.end());
    if (!out.action) return answers;
    if (std::holds_alternative<Reconciler::Look>(*out.action))
      input = Reconciler::Looked{Sight{}};
    else
      input = Reconciler::Done{core::Error{core::Errc::unsupported, "no nft"}};
  }
}

}  // namespace

TEST_CASE("without nft a new endpoint is refused, and one that runs goes on", "[firewall]") {
  Reconciler machine({}, false);
  CHECK(without_nft(machine, Reconciler::Found{kWeb}).empty());
  CHECK(without_nft(machine, Reconciler::Attach{1, kWeb}).at(0).status.ok());
  const Endpoint other{.id = "other", .address = {"172.26.64.3", ""}};
  CHECK(without_nft(machine, Reconciler::Attach{2, other}).at(0).status.error().detail == "no nft");
  CHECK(machine.fault() == Reconciler::Fault{"no nft", true});
}

TEST_CASE("a network of the operator's plugins needs no nft", "[firewall]") {
  Reconciler machine({}, false);
  const Endpoint own{.id = "own", .origin = Endpoint::Origin::plugins, .address = {"192.0.2.2", ""}};
  CHECK(without_nft(machine, Reconciler::Attach{1, own}).at(0).status.ok());
  CHECK_FALSE(machine.fault());
}

TEST_CASE("an agent that stops leaves no port of an ended task behind", "[firewall]") {
  Reconciler machine({}, false);
  const Reconciler::Now now{core::Instant{}};
  (void)machine.step(Reconciler::Attach{1, kWeb}, now);
  (void)machine.step(Reconciler::Looked{Sight{}}, now);
  CHECK_FALSE(machine.parting_script());
  (void)machine.step(Reconciler::Detach{"web"}, now);
  REQUIRE(machine.parting_script());
  CHECK(machine.parting_script()->find("8080") == std::string::npos);
}
