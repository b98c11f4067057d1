// SPDX-License-Identifier: MPL-2.0
// A rotation of the CA, from the commands and the leader's duty to the state.
#include "core/features/machines/membership/ca_rotation.h"

#include <catch2/catch.hpp>

#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/enrollment.h"
#include "core/server/commands/commands.h"
#include "tests/support/procedures.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using model::CaPhase;

namespace {

// The servers s1, s2 and s3, the client c, and a ticket.
struct RotatingCluster {
  RotatingCluster() {
    model::RecordsChanged listed;
    for (const std::string name : {"s1", "s2", "s3", "c"}) {
      server::ClusterMember member;
      member.id = member.name = name;
      member.role = name == "c" ? server::MemberRole::client : server::MemberRole::server;
      listed.records.push_back(server::cluster_record(server::member_key(name), to_json(member)));
    }
    const auto ticket = server::new_ticket("secret", server::MemberRole::server, {}, 0);
    listed.records.push_back(server::cluster_record(server::ticket_key(ticket.id), to_json(ticket)));
    fed.done(listed);
    REQUIRE(ask(server::RotateCa{"A", "B", false}));
  }
  template <class Command>
  bool ask(const Command& command) {
    server::Setting setting{
        .view = fed.view(), .rng = rng, .eval_ids = ids, .now = fed.feed.time(), .region = "global"};
    const auto prepared = server::prepare(command, setting);
    if (const auto* write = prepared.ok() ? std::get_if<server::Write>(&*prepared) : nullptr)
      fed.done(write->event);
    return prepared.ok();
  }
  server::CaRotationStatus status() const { return server::ca_rotation_status(fed.view()); }
  CaPhase after(std::initializer_list<const char*> completing, Duration time = 1s) {
    for (const char* member : completing) ask(server::CompleteCaStep{member, status().step});
    rotator.agenda.look_by(model::kCaRotationRecord, now);
    for (const auto end = now + time; now < end; now = now + 250ms) {
      server::Setting s{.view = fed.view(), .rng = rng, .eval_ids = ids, .now = {}, .region = "global"};
      test::apply_proposals(rotator.advance({}, s, now).proposals, rotator.agenda, now,
                            [&](const model::Event& event) { fed.done(event); });
    }
    return status().phase;
  }

  test::Fed fed;
  Rng rng{1};
  UuidSeries ids{0};
  Instant now;
  server::ProcedureRunner rotator;
};

}  // namespace

TEST_CASE("each phase of a rotation waits for all members, also under a new leader") {
  RotatingCluster cluster;
  CHECK(cluster.after({"s1", "s2", "s3"}, 1min) == CaPhase::trust);
  CHECK(cluster.status().waiting.at(0).name == "c");
  CHECK(server::tickets_of(cluster.fed.view()).size() == 1);
  cluster.rotator = {};
  CHECK(cluster.after({"c"}) == CaPhase::issue);
  CHECK(server::tickets_of(cluster.fed.view()).empty());
  CHECK_FALSE(cluster.ask(server::CancelCaRotation{}));
  CHECK(cluster.after({"s1", "s2", "s3", "c"}) == CaPhase::retire);
  CHECK(cluster.after({"s1", "s2", "s3", "c"}) == CaPhase::seal);
  CHECK_FALSE(server::standing_of(cluster.fed.view(), "s2", false).awaited);
  CHECK(cluster.after({"c"}) == CaPhase::seal);
  CHECK(cluster.after({"s1"}) == CaPhase::done);
  CHECK_FALSE(cluster.rotator.next_deadline());
  CHECK(cluster.fed.view().record(model::ca_progress_key("s1")) == nullptr);
}

TEST_CASE("a forced phase leaves silent machines behind, but never most servers") {
  RotatingCluster cluster;
  cluster.ask(server::RotateCa{"A", "", true});
  SECTION("not before a working machine would have answered") {
    CHECK(cluster.after({"s1", "s2"}, 10s) == CaPhase::trust);
    CHECK(cluster.after({"c"}, 10s) == CaPhase::issue);
    REQUIRE(cluster.status().left_behind.size() == 1);
    CHECK(cluster.status().left_behind[0].name == "s3");
    CHECK(cluster.after({"s1", "s2"}, 1min) == CaPhase::issue);
    CHECK(cluster.after({"c"}) == CaPhase::retire);
  }
  SECTION("one server of three") { CHECK(cluster.after({"s1", "c"}, 1min) == CaPhase::trust); }
}

TEST_CASE("a second request joins the rotation, unless that is of a restored state") {
  RotatingCluster cluster;
  cluster.ask(server::RotateCa{"A", "C", false});
  CHECK(cluster.status().new_authority == "B");
  cluster.ask(server::RotateCa{"X", "Y", false});
  CHECK(cluster.status().new_authority == "Y");
  CHECK(cluster.ask(server::CancelCaRotation{}));
  CHECK(cluster.after({"s1", "s2", "s3", "c"}) == CaPhase::cancelled);
}
