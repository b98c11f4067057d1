// SPDX-License-Identifier: MPL-2.0
// Which allocations the servers tell a client to hold back.
#include <catch2/catch.hpp>

#include "core/model/cluster/cluster.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/rpc/assignment_stream.h"
#include "tests/support/builders.h"
#include "tests/support/csi_scene.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using test::AllocBuilder;
using test::NodeBuilder;

namespace {

// An allocation is stopping on the first node, and one of its name is placed on the second.
struct Moving {
  explicit Moving(JobPtr placed = test::JobBuilder().share()) : job(std::move(placed)) {
    put(NodeChanged{from});
    put(NodeChanged{to});
    put_old(DesiredStatus::stop, ClientStatus::running);
    put(AllocChanged{AllocBuilder(job, to).id(next.text).index(20, 20).share()});
  }
  void put(Fact fact) { cluster.apply({{Index{cluster.index().value + 100}, std::move(fact)}}); }
  void put_old(DesiredStatus desired, ClientStatus status) {
    put(AllocChanged{
        AllocBuilder(job, from).id(old.text).index(10, 10).desired(desired).client(status).share()});
  }
  std::string text() {
    const auto waits =
        server::AssignmentStream({.node = to->id, .secret_id = ""}).next(*cluster.snapshot(), "")->waits;
    return waits.contains(next) ? waits.at(next).text : "";
  }

  JobPtr job;
  NodePtr from = NodeBuilder(1).share(), to = NodeBuilder(2).share();
  AllocId old{test::uuid(0xa1)}, next{test::uuid(0xa2)};
  Cluster cluster;
};

}  // namespace

TEST_CASE("an allocation waits while its predecessor is stopping on another node", "[server][assignment]") {
  Moving m;
  server::AssignmentStream stream({.node = m.to->id, .secret_id = "", .additions = true});
  CHECK(stream.next(*m.cluster.snapshot(), "")->waits.at(m.next).alloc == m.old);
  CHECK(stream.waiting());
  CHECK_FALSE(stream.next(*m.cluster.snapshot(), ""));
  SECTION("until it has ended") { m.put_old(DesiredStatus::stop, ClientStatus::complete); }
  SECTION("or its node is down") { m.put(NodeChanged{NodeBuilder(1).status(NodeStatus::down).share()}); }
  SECTION("but not for one that is to run, as beside a canary") {
    m.put_old(DesiredStatus::run, ClientStatus::running);
  }
  CHECK(stream.next(*m.cluster.snapshot(), "").value().waits.empty());
  CHECK_FALSE(stream.waiting());
}

TEST_CASE("a system job does not wait for its allocations on other nodes", "[server][assignment]") {
  CHECK(Moving(test::JobBuilder().type("system").share()).text() == "");
}

TEST_CASE("the next writer of a CSI volume waits for the last one even if its node is down",
          "[server][assignment]") {
  const std::string mode =
      GENERATE("single-node-writer", "multi-node-single-writer", "multi-node-multi-writer");
  Moving m(
      test::JobBuilder().task("t").with(test::asking_for(test::csi_volume_request("data", mode))).share());
  auto volume = test::csi_volume("data", mode);
  volume.claims[m.old].node = m.from->id;
  volume.claims[m.old].write = true;
  m.put(RecordChanged{std::make_shared<const Record>(to_record(volume))});
  m.put(NodeChanged{NodeBuilder(1).status(NodeStatus::down).share()});
  m.put_old(DesiredStatus::stop, ClientStatus::lost);
  CHECK(m.text().ends_with("nomad volume detach data " + m.from->id.text) == !has_many_writers(mode));
  volume.claims.clear();
  m.put(RecordChanged{std::make_shared<const Record>(to_record(volume))});
  CHECK(m.text() == "");
}
