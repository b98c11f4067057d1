// SPDX-License-Identifier: MPL-2.0
// Commands about tickets, members and nodes, decided by the leader and applied by the state machine.
#include <catch2/catch.hpp>

#include "core/features/alerts/commands.h"
#include "core/features/machines/membership/enrollment.h"
#include "core/features/machines/membership/member_commands.h"
#include "core/model/node/instance.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/nodes/identity.h"
#include "core/server/rpc/rpc_rights.h"
#include "tests/support/builders.h"
#include "tests/unit/store/state/feed.h"

using namespace core::server;
using namespace std::chrono_literals;
using Catch::Contains;
namespace model = core::model;

namespace {

struct Enrolling : test::Fed {
  Enrolling() { done(model::RecordsChanged{{}, {model::level_record(core::kOldestLevel)}, {}}); }

  template <class Typed>
  core::Result<Prepared> decide(Typed command) {
    Setting setting{.view = view(), .rng = rng, .eval_ids = ids, .now = feed.time(), .region = "eu"};
    if constexpr (core::OtherKindOf<decltype(command), core::server::CommandKinds>)
      return prepare(core::server::FeatureCommand(std::move(command)), setting);
    else
      return prepare(std::move(command), setting);
  }
  // Why it is refused; empty if it is carried out.
  std::string finish(const core::Result<Prepared>& prepared) {
    if (!prepared.ok()) return prepared.error().detail;
    const auto* write = std::get_if<Write>(&*prepared);
    const auto outcome = write != nullptr ? apply(write->event).outcome : core::ok_status();
    return outcome.ok() ? "" : outcome.error().detail;
  }
  template <class Typed>
  std::string run(Typed command) {
    return finish(decide(std::move(command)));
  }

  IssueTicket ticket(const std::string& secret, MemberRole role, std::uint64_t uses = 0) const {
    return {new_ticket(secret, role, feed.time() + 1h, uses)};
  }
  AdmitMember admission(const std::string& secret, const std::string& key,
                        const std::string& from = "10.0.0.9") const {
    return {
        ticket_digest(secret), {key, "host", MemberRole::server, "10.0.0.1:4646", {feed.time() + 24h}}, from};
  }
  // The clients k1 and k2, which are named "host" and "host-2".
  void add_clients(const std::string& pool = "") {
    auto issue = ticket("secret", MemberRole::client);
    issue.ticket.node_pool = pool;
    REQUIRE(run(issue) == "");
    for (const auto* key : {"k1", "k2"}) REQUIRE(run(admission("secret", key)) == "");
  }
  ClusterMember member(const std::string& id) const {
    const auto record = view().record(member_key(id));
    REQUIRE(record);
    return core::from_json<ClusterMember>(record->doc.text).value();
  }

  static RegisterNode registration(std::uint64_t n, const std::string& key, const std::string& instance = "a",
                                   Holder holder = Holder::unasked) {
    auto node = test::NodeBuilder(n).attribute(model::kInstanceAttribute, instance).build();
    node.http_addr = "10.0.0.1:4646";
    node.secret_id = "hush";
    return {node, false, {{key}, holder}};
  }
  static UpdateNodeStatus heartbeat(std::uint64_t n, const std::string& key,
                                    const std::string& instance = "a",
                                    model::NodeStatus status = model::NodeStatus::ready) {
    return {.node = node_id(n),
            .secret_id = "hush",
            .status = status,
            .instance = instance,
            .witnessed = {{key}}};
  }
  static core::NodeId node_id(std::uint64_t n) { return {test::uuid(n)}; }

  core::Rng rng{1};
  core::UuidSeries ids{0};
};

}  // namespace

TEST_CASE("a ticket admits with its own role, until it is used up, revoked or expired", "[server][members]") {
  Enrolling c;
  REQUIRE(c.run(c.ticket("once", MemberRole::client, 1)) == "");
  CHECK_THAT(c.run(c.admission("guess", "k1")), Contains("does not know"));
  CHECK(c.run(c.admission("once", "k1")) == "");
  CHECK(c.member("k1").role == MemberRole::client);
  CHECK_THAT(c.run(c.admission("once", "k2")), Contains("maximum number of uses"));
  CHECK(c.run(RevokeTicket{tickets_of(c.view()).at(0).id}) == "");
  CHECK_THAT(c.run(c.admission("once", "k2")), Contains("revoked"));
  REQUIRE(c.run(c.ticket("brief", MemberRole::client)) == "");
  c.feed.pass(1h);
  CHECK_THAT(c.run(c.admission("brief", "k2")), Contains("expired"));
}

TEST_CASE("two admissions in flight cannot both spend the last use of a ticket", "[server][members]") {
  Enrolling c;
  REQUIRE(c.run(c.ticket("secret", MemberRole::client, 1)) == "");
  const auto first = c.decide(c.admission("secret", "k1")), second = c.decide(c.admission("secret", "k2"));
  REQUIRE(second.ok());
  CHECK(c.finish(first) == "");
  CHECK(c.finish(second) != "");
  CHECK(members_of(c.view()).size() == 1);
  for (const auto& entry : c.feed.log()) CHECK_THAT(*entry.payload, !Contains("secret"));
}

TEST_CASE("only the machine itself, with a ticket of its role, replaces a member", "[server][members]") {
  Enrolling c;
  REQUIRE(c.run(c.ticket("server", MemberRole::server)) == "");
  REQUIRE(c.run(c.ticket("client", MemberRole::client)) == "");
  const auto join = [&](const std::string& secret, const std::string& key, const std::string& from) {
    const auto refusal = c.run(c.admission(secret, key, from));
    return refusal.empty() ? c.member(key).name : refusal;
  };
  REQUIRE(join("server", "k1", "10.0.0.1") == "host");
  CHECK_THAT(join("client", "k1", "10.0.0.1"), Contains("has already joined"));
  CHECK(join("client", "k2", "10.0.0.1") == "host-2");
  CHECK(join("server", "k3", "10.0.0.9") == "host-3");
  CHECK(revoked_names(c.view(), "eu").empty());
  CHECK(join("server", "k4", "10.0.0.1") == "host");
  CHECK(revoked_names(c.view(), "eu") == std::set<std::string>{"k1.member.eu.nomad"});
}

TEST_CASE("a removed member is not renewed, and one that a restore has lost is", "[server][members]") {
  Enrolling c;
  const RenewMember renewal{{"k1", "host", MemberRole::client, "10.0.0.1:4646", {}}};
  CHECK(c.run(renewal) == "");
  const auto in_flight = c.decide(renewal);
  CHECK(c.run(RevokeMember{"k1"}) == "");
  CHECK(c.finish(in_flight) != "");
  CHECK_THAT(c.run(renewal), Contains("was removed"));
}

TEST_CASE("members are not written as plain records", "[server][members]") {
  Enrolling c;
  c.add_clients();
  CHECK_THAT(c.run(ChangeRecords{{{}, {*c.view().record(member_key("k1"))}, {}}}), Contains("only servers"));
  CHECK_THAT(c.run(ChangeRecords{{{}, {}, {member_key("k1")}}}), Contains("only servers"));
}

TEST_CASE("a silence is removed once", "[server][alerts]") {
  Enrolling c;
  const core::health::Silence silence{
      .id = "s1", .ns = "", .kind = "", .until = {c.feed.time()}, .comment = ""};
  CHECK(c.run(AddSilence{silence}) == "");
  CHECK(c.run(RemoveSilence{"s1"}) == "");
  CHECK(c.run(RemoveSilence{"s1"}) == "silence not found");
}

TEST_CASE("a certificate makes one node, also with two registrations in flight", "[server][members]") {
  Enrolling c;
  c.add_clients();
  const auto second = c.decide(c.registration(2, "k1"));
  REQUIRE(second.ok());
  CHECK(c.run(c.registration(1, "k1")) == "");
  CHECK_THAT(c.finish(second), Contains("belongs to node"));
  CHECK(member_of_node(c.view(), c.node_id(1)).value().id == "k1");

  REQUIRE(c.run(c.heartbeat(1, "k1", "a", model::NodeStatus::down)) == "");
  auto elsewhere = c.registration(2, "k1");
  elsewhere.node.http_addr = "10.0.0.2:4646";
  CHECK_THAT(c.run(elsewhere), Contains("a ticket of its own"));
  elsewhere = c.registration(2, "k1");
  elsewhere.node.attributes =
      test::NodeBuilder(2).attribute("unique.network.ip-address", "10.0.0.2").build().attributes;
  CHECK_THAT(c.run(elsewhere), Contains("a ticket of its own"));
  CHECK(c.run(c.registration(2, "k1")) == "");  // its data directory was wiped
  CHECK_THAT(c.run(c.heartbeat(1, "k1")), Contains("belongs to node"));
}

TEST_CASE("a client before the last release is refused, also if old data has its node", "[server][level]") {
  Enrolling c;
  auto old = c.registration(1, "");
  old.node.attributes = test::NodeBuilder(1)
                            .attribute(model::kInstanceAttribute, "a")
                            .attribute(model::kLevelAttribute, "5")
                            .build()
                            .attributes;
  CHECK_THAT(c.run(old), Contains("client node-1 runs a release before 0.6"));
  REQUIRE(c.finish(Prepared(Write{model::NodeRegistered{old.node, {}}, {}})) == "");
  CHECK_THAT(c.run(c.heartbeat(1, "")), Contains("upgrade through 0.6"));
  CHECK_FALSE(check_node(c.view(), c.node_id(1), "hush").ok());
  REQUIRE(c.run(c.registration(1, "")) == "");
  CHECK(c.run(c.heartbeat(1, "")) == "");
}

TEST_CASE("a node takes another certificate only when its own has ended", "[server][members]") {
  Enrolling c;
  c.add_clients();
  REQUIRE(c.run(c.registration(1, "k1")) == "");
  for (const auto* other : {"k2", ""}) {
    CHECK_THAT(c.run(c.registration(1, other)), Contains("belongs to the certificate"));
    CHECK_THAT(c.run(c.heartbeat(1, other)), Contains("belongs to the certificate"));
  }
  std::string successor = "k2";
  SECTION("removed") {
    REQUIRE(c.run(RevokeMember{"k1"}) == "");
    CHECK_THAT(c.run(c.registration(1, "k1")), Contains("was removed"));
    CHECK_THAT(c.run(c.heartbeat(1, "k1")), Contains("was removed"));
  }
  SECTION("expired") { c.feed.pass(24h); }
  SECTION("the new one is missing from a restored state") { successor = "k3"; }
  SECTION("the new one is missing from a restored state, and renews first") {
    successor = "k3";
    REQUIRE(c.run(RenewMember{{"k3", "node-1", MemberRole::client, "10.0.0.3:4646", {}}}) == "");
  }
  CHECK(c.run(c.registration(1, successor)) == "");
  CHECK(c.member(successor).node == c.node_id(1));
  CHECK(c.member("k1").node.empty());
}

TEST_CASE("a heartbeat binds a node that has no member, and a renewal keeps it", "[server][members]") {
  Enrolling c;
  c.add_clients();
  REQUIRE(c.run(c.registration(1, "", "")) == "");
  CHECK(c.member("k1").node.empty());
  CHECK(c.run(c.heartbeat(1, "k1", "")) == "");
  CHECK(std::holds_alternative<Answer>(c.decide(c.heartbeat(1, "k1", "")).value()));
  CHECK(c.run(RenewMember{{"k1", "host", MemberRole::client, "10.0.0.1:4646", {}, false, c.node_id(2)}}) ==
        "");
  CHECK(c.member("k1").node == c.node_id(1));
}

TEST_CASE("a member's name follows its node's, unless another has it", "[server][members]") {
  Enrolling c;
  c.add_clients();
  auto renamed = c.registration(1, "k1");
  for (const auto* name : {"web", "host-2", "not a name"}) {
    renamed.node.name = name;
    CHECK(c.run(renamed) == "");
    CHECK(c.member("k1").name == "web");
  }
}

TEST_CASE("a renewal moves a member only after its node has moved", "[server][members]") {
  Enrolling c;
  c.add_clients();
  auto registration = c.registration(1, "k1");
  REQUIRE(c.run(registration) == "");
  const RenewMember elsewhere{{"k1", "clone", MemberRole::client, "10.0.0.2:4646", {}}};
  CHECK(c.run(elsewhere) == "");
  CHECK(c.member("k1").address == "10.0.0.1:4646");
  CHECK(c.member("k1").name != "clone");
  registration.node.http_addr = "10.0.0.2:4646";
  REQUIRE(c.run(registration) == "");
  CHECK(c.run(elsewhere) == "");
  CHECK(c.member("k1").address == "10.0.0.2:4646");
}

TEST_CASE("a ticket fixes the node pool", "[server][members]") {
  Enrolling c;
  c.add_clients("edge");
  auto asked = c.registration(1, "k1");
  CHECK(c.run(asked) == "");
  CHECK(c.view().node(c.node_id(1))->node_pool == "edge");
  asked.node.node_pool = "core";
  CHECK_THAT(c.run(asked), Contains("is for the node pool \"edge\""));
  for (const auto* pool : {"all", "a b"}) {
    auto issue = c.ticket("other", MemberRole::client);
    issue.ticket.node_pool = pool;
    CHECK_THAT(c.run(issue), Contains("node pool"));
  }
}

TEST_CASE("a clone is refused while the original answers, and a reboot is not", "[server][members]") {
  Enrolling c;
  REQUIRE(c.run(c.registration(1, "")) == "");
  c.feed.pass(1min);
  CHECK_FALSE(must_ask_holder(c.registration(1, ""), c.view()));
  CHECK(must_ask_holder(c.registration(1, "", "b"), c.view()));
  CHECK(c.decide(c.registration(1, "", "b")).error().code == core::Errc::conflict);
  CHECK(c.decide(c.registration(1, "", "b", Holder::answers)).error().code == core::Errc::in_use);
  CHECK(c.decide(c.heartbeat(1, "", "b", model::NodeStatus::down)).error().code == core::Errc::in_use);

  const auto together = c.decide(c.registration(1, "", "b", Holder::silent));
  REQUIRE(together.ok());
  CHECK(c.run(c.registration(1, "", "rebooted", Holder::silent)) == "");
  CHECK_THAT(c.finish(together), Contains("has just registered"));

  REQUIRE(c.run(c.heartbeat(1, "", "rebooted", model::NodeStatus::down)) == "");
  auto known = c.registration(1, "", "b");
  known.was_duplicate = true;
  CHECK(c.decide(known).error().code == core::Errc::in_use);
  CHECK(c.run(c.registration(1, "", "rebooted again")) == "");
}

TEST_CASE("a duplicate is in the node's events once an hour", "[server][members]") {
  Enrolling c;
  REQUIRE(c.run(c.registration(1, "")) == "");
  const auto events_after = [&](core::Duration time) {
    c.feed.pass(time);
    REQUIRE(c.run(ReportDuplicate{c.node_id(1), "10.0.0.2"}) == "");
    return c.view().node(c.node_id(1))->events.size();
  };
  CHECK(events_after(0s) == 2);
  CHECK(events_after(59min) == 2);
  CHECK(events_after(2min) == 3);
  CHECK(recent_duplicates(c.view(), c.feed.time() + 1h).size() == 1);
  CHECK(recent_duplicates(c.view(), c.feed.time() + 2h).empty());
}
