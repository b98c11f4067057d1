// SPDX-License-Identifier: MPL-2.0
// The two ends of a volume's lease, and the size of the pool.
#include <catch2/catch.hpp>

#include "core/features/volumes/client/standby/primary.h"
#include "core/features/volumes/client/standby/replica.h"
#include "tests/support/host_volume_scene.h"

using namespace core;
using namespace core::client::standby;

namespace {

// A step function whose calls stay open until the test answers them.
template <class Machine>
struct PairedNode {
  model::NodeOrders orders{.volumes = {{test::dynamic_host_volume(1), {}}}, .standbys = {{}}};
  model::VolumeStandby& standby = orders.standbys[0].standby;
  std::optional<Machine> machine;
  Instant now{1h};
  std::map<CallId, typename Machine::Request> open;
  std::optional<client::VolumeLeases::Term> term;
  bool may_stop = false, handed_over = false;
  std::size_t restarts = 0;

  PairedNode() {
    standby = {.ns = "default",
               .members = {model::member_for(orders.volumes[0].volume)},
               .primary = {"one"},
               .node = {"two"},
               .pairing = test::uuid(7)};
  }
  void tell(const typename Machine::Input& input) {
    const auto out = machine->step(input, {now, {}});
    for (const auto& call : out.calls.started) open.emplace(call.id, call.request);
    for (const auto call : out.calls.cancelled) open.erase(call);
    may_stop = out.may_stop;
    if constexpr (std::is_same_v<Machine, Primary>)
      handed_over = out.handed_over, restarts += out.restarts.size();
    if constexpr (std::is_same_v<Machine, Primary>)
      if (out.leases)
        term =
            out.leases->volumes.empty() ? std::nullopt : std::optional(out.leases->volumes.begin()->second);
  }
  void follow() { tell(std::make_shared<const model::NodeOrders>(orders)); }
  void pass(Duration time) { now += time, tell(client::Woke{}); }
  // Returns the request; unset if none of that type is open.
  template <class Request, class Response = Unit>
  std::optional<Request> answer(Response response = {}) {
    const auto found = std::ranges::find_if(
        open, [](const auto& one) { return std::holds_alternative<Request>(one.second); });
    if (found == open.end()) return std::nullopt;
    const auto call = open.extract(found);
    tell(typename Machine::Replied{call.key(), {{std::move(response)}}});
    return std::get<Request>(call.mapped());
  }
};

struct PairedPrimary : PairedNode<Primary> {
  explicit PairedPrimary(Duration lease = limits::kStandbyLease) {
    machine.emplace(standby.primary, "agent", LeasedVolumes(), lease);
    follow();
  }
  Stamp stamp() const { return machine->stamp_for(standby.pairing, now).value(); }
  void extend(const Stamp& by) { tell(Primary::Extended{standby.pairing, by}); }
  // These two: a second later.
  void use(bool used) {
    pass(1s);
    Primary::InUse in_use;
    if (used) in_use.users[{standby.ns, standby.members[0].name}] = {{{{"alloc"}, "db"}, WallTime{1}}};
    tell(in_use);
  }
  void copy() { pass(1s), tell(Primary::Copied{standby.pairing, stamp()}); }
};

struct PairedReplica : PairedNode<Replica> {
  PairedReplica() {
    start_agent({});
    answer<Replica::Save>();
    pass(1min);
  }
  void start_agent(const Replica::Stored& saved) {
    open.clear();
    machine.emplace(standby.node, saved, now, Logger{});
    follow();
  }
  bool extends(const Stamp& next = {"agent"}) {
    const bool extended = answer<Replica::Ping>(next).value().extends.has_value();
    return pass(2s), extended;
  }
  bool promotes() { return answer<Replica::Promote>(Promoted{}).has_value(); }
};

}  // namespace

TEST_CASE("a volume's lease counts from before it was granted", "[client][standby]") {
  PairedPrimary node;
  const auto began = node.now;
  const auto stamp = node.stamp();
  node.pass(5s);
  node.answer<Primary::AskServers>(node.orders);
  CHECK((node.term->ends == began + 15s));
  node.extend(stamp);
  node.extend({"an earlier agent", node.stamp().since_boot});
  node.extend({stamp.agent, stamp.since_boot + 1h});
  CHECK((node.term->ends == began + 30s));
}

TEST_CASE("a node takes the lease that its stamps state, whatever the standby returns", "[client][standby]") {
  PairedPrimary node(20s);
  auto stamp = from_json<Stamp>(to_json(node.stamp())).value();
  CHECK((stamp.lease == 20s));
  stamp.lease = 30s;
  node.extend(stamp);
  CHECK((node.term->ends == node.now + 20s));
}

TEST_CASE("a node asks the servers each second once its standby is silent, with any lease",
          "[client][standby]") {
  PairedPrimary node(GENERATE(15s, 30s));
  const auto asks = [&] { return node.answer<Primary::AskServers>(node.orders).has_value(); };
  REQUIRE(asks());
  node.extend(node.stamp());
  node.pass(5s - 1ms);
  CHECK_FALSE(asks());
  node.pass(1ms);
  CHECK(asks());
  node.pass(1s);
  CHECK(asks());
  node.extend(node.stamp());
  node.pass(1s);
  CHECK_FALSE(asks());
}

TEST_CASE("the servers extend no lease during a failover", "[client][standby]") {
  PairedPrimary node;
  node.standby.failover.emplace();
  CHECK(node.answer<Primary::AskServers>(node.orders).has_value());
  CHECK_FALSE(node.term->ends.has_value());
}

TEST_CASE("no snapshot is sent before the tasks have a stored lease of that standby", "[client][standby]") {
  PairedPrimary node;
  const auto sends = [&] { return node.machine->source_of(node.standby.pairing).ok(); };
  node.extend(node.stamp());
  CHECK_FALSE(sends());
  node.answer<Primary::Save>();
  CHECK(sends());
  node.standby.pairing = test::uuid(8);
  node.follow();
  node.answer<Primary::Save>();
  CHECK_FALSE(sends());
}

TEST_CASE("a lease is lifted only while the node has the volume", "[client][standby]") {
  PairedPrimary node;
  const bool has_left = GENERATE(false, true);
  node.orders.standbys.clear();
  if (has_left) node.orders.volumes.clear();
  node.follow();
  CHECK(node.term.has_value() == has_left);
}

TEST_CASE("an agent announces its stop if the standby may lack a write", "[client][standby]") {
  const bool servers_answer = GENERATE(false, true);
  PairedPrimary node;
  node.use(true);
  SECTION("of a task that runs") { node.copy(); }
  SECTION("of a task that has ended after the copy") { node.copy(), node.use(false); }
  SECTION("of a short task") { node.use(false), node.copy(), node.use(true), node.use(false); }
  SECTION("from before the agent's start") {
    node.use(false);
    node.tell(Primary::Copied{node.standby.pairing, {"an earlier agent", 9h}});
  }
  node.tell(Primary::Stopping{});
  CHECK(node.stamp().stopping);
  CHECK_FALSE(node.may_stop);
  if (servers_answer)
    CHECK(node.answer<model::StandbyReport>().value().stopped_agent == "agent");
  else
    node.pass(4s);
  CHECK(node.may_stop);
}

TEST_CASE("an agent whose standby has every write stops at once, and starts no task", "[client][standby]") {
  PairedPrimary node;
  node.use(false);
  node.copy();
  node.tell(Primary::Stopping{});
  node.extend(node.stamp());
  CHECK(node.may_stop);
  CHECK_FALSE(node.stamp().stopping);
  CHECK_FALSE(node.answer<model::StandbyReport>().has_value());
  CHECK_FALSE(node.term->ends.has_value());
}

TEST_CASE("the next agent clears the stop once the standby is current", "[client][standby]") {
  PairedPrimary node;
  node.standby.stopped_agent = "an earlier agent";
  node.follow();
  CHECK_FALSE(node.answer<model::StandbyReport>().has_value());
  node.standby.status.current = true;
  node.follow();
  const auto report = node.answer<model::StandbyReport>().value();
  CHECK(report.resumed);
  CHECK(report.stopped_agent == "an earlier agent");
}

TEST_CASE("a standby names the stamp from before its copy was taken", "[client][standby]") {
  PairedReplica node;
  const auto copied = [&](Duration stamped) {
    const auto ping = node.answer<Replica::Ping>(Stamp{"agent", stamped}).value();
    return node.pass(2s), ping.copied.value_or(Stamp{}).since_boot.count();
  };
  copied(Duration(1));
  CHECK(copied(Duration(2)) == 0);
  REQUIRE(node.answer<Replica::Pull>(Copy{node.standby.members}).has_value());
  copied(Duration(3));  // was under way
  CHECK(copied(Duration(4)) == 1);
}

TEST_CASE("a standby remembers the stop of the primary's agent until the next one answers",
          "[client][standby]") {
  PairedReplica node;
  node.answer<Replica::Ping>(Stamp{"agent", {}, true});
  const auto saved = node.answer<Replica::Save>().value().orders;
  node.start_agent({{saved.at(0), Copy{node.standby.members}}});
  CHECK(node.answer<model::StandbyReport>().value().stopped_agent == "agent");
  node.answer<Replica::Ping>(Stamp{"the next agent"});
  node.pass(2s);
  CHECK(node.answer<model::StandbyReport>().value().stopped_agent.empty());
}

TEST_CASE("a standby stores its own stop, unless the primary was silent before", "[client][standby]") {
  PairedReplica node;
  node.extends();
  const bool silent = GENERATE(false, true);
  if (silent) node.pass(10s);
  node.tell(Replica::Stopping{});
  CHECK(node.may_stop == silent);
  if (silent) return;
  const auto saved = node.answer<Replica::Save>().value().orders;
  CHECK(node.may_stop);
  node.start_agent({{saved.at(0), Copy{node.standby.members}}});
  CHECK(node.answer<model::StandbyReport>().value().stopped_agent == model::kAgentOfStandby);
}

TEST_CASE("a standby stores a failover, and waits out its last extension", "[client][standby]") {
  PairedReplica node;
  CHECK_FALSE(node.extends());
  CHECK(node.extends());
  const auto free = node.now - 2s + 33s;
  node.standby.failover = {.id = "f", .stage = model::FailoverStage::promoting};
  node.follow();
  CHECK(node.extends());  // was under way
  CHECK_FALSE(node.extends());
  SECTION("with a slow disk") {
    node.pass(1h);
    CHECK_FALSE(node.promotes());
    node.answer<Replica::Save>();
  }
  SECTION("on time, or once more after a restart") {
    const auto saved = node.answer<Replica::Save>().value().orders;
    const bool restarts = GENERATE(false, true);
    if (restarts) node.start_agent({{saved.at(0), Copy{}}});
    node.pass((restarts ? Duration(33s) : free - node.now) - 1ms);
    CHECK_FALSE(node.promotes());
    node.pass(1ms);
  }
  CHECK(node.promotes());
}

TEST_CASE("a standby waits out the lease of each stamp that it has returned", "[client][standby]") {
  PairedReplica node;
  const Stamp shorter{.agent = "agent", .lease = 15s};
  const auto began = node.now;
  Duration wait = 33s;
  bool restarts = false;
  SECTION("a short one") { node.extends(shorter), wait = 18s; }
  SECTION("a long one before a short one") { node.extends({"an earlier agent"}), node.extends(shorter); }
  SECTION("the longest after its own restart") { node.extends(shorter), restarts = true, wait = 2s + 33s; }
  node.standby.failover = {.id = "f", .stage = model::FailoverStage::promoting};
  node.follow();
  const auto saved = node.answer<Replica::Save>().value().orders;
  if (restarts) node.start_agent({{saved.at(0), Copy{}}});
  node.pass(began + wait - 1ms - node.now);
  CHECK_FALSE(node.promotes());
  node.pass(1ms);
  CHECK(node.promotes());
}

TEST_CASE("a former standby keeps its copy if that may be needed", "[client][standby]") {
  PairedReplica node;
  const bool answers = GENERATE(false, true);
  const bool current = GENERATE(false, true);
  const bool replaced = GENERATE(false, true);
  node.standby.status.current = current;
  node.follow();
  if (answers) node.extends();
  node.standby.node = {"three"};
  if (!replaced) node.orders.standbys.clear();
  node.follow();
  CHECK(node.answer<Replica::Drop>().value().keep == (!answers || !current || replaced));
}

TEST_CASE("a node wants a copy after the last task of a volume has ended", "[client][standby]") {
  PairedPrimary node;
  node.use(true);
  node.copy();
  CHECK_FALSE(node.stamp().wants_copy);
  node.use(false);
  CHECK(node.stamp().wants_copy);
  node.copy();
  CHECK_FALSE(node.stamp().wants_copy);
  node.pass(1s);
  node.tell(Primary::InUse{.changed = node.machine->names()});
  CHECK(node.stamp().wants_copy);
}

TEST_CASE("a standby pulls before its time if the primary wants a copy", "[client][standby]") {
  PairedReplica node;
  node.standby.policy.every = 1h;
  node.follow();
  node.answer<Replica::Save>();
  node.extends();
  const auto pulls = [&] { return node.answer<Replica::Pull>(Copy{node.standby.members}).has_value(); };
  REQUIRE(pulls());
  node.extends();
  CHECK_FALSE(pulls());
  node.extends({.agent = "agent", .wants_copy = true});
  CHECK(pulls());
}

TEST_CASE("at a shutdown the tasks stop first, and the last copy follows", "[client][standby]") {
  PairedPrimary node;
  node.use(true);
  node.extend(node.stamp());
  node.tell(Primary::ShuttingDown{});
  node.use(true);
  node.use(true);
  CHECK(node.restarts == 1);
  node.copy();
  node.extend(node.stamp());
  node.use(false);
  CHECK_FALSE(node.handed_over);
  SECTION("the standby answers") { node.copy(); }
  SECTION("it has gone too") { node.pass(8s); }
  CHECK(node.handed_over);
}

TEST_CASE("at a shutdown a volume with failover moves before its tasks are stopped", "[client][standby]") {
  PairedPrimary node;
  node.standby.policy.failover = true;
  node.follow();
  node.use(true);
  node.extend(node.stamp());
  node.tell(Primary::ShuttingDown{});
  REQUIRE(node.answer<model::StandbyReport>().value().shuts_down);
  auto& move = node.orders.moves.emplace_back().move;
  move.source = node.standby.primary;
  move.target = node.standby.node;
  node.follow();
  const bool servers_answer = GENERATE(true, false);
  for (int second = 0; second < 20; ++second) {
    node.use(true);
    node.extend(node.stamp());
    if (servers_answer) node.answer<Primary::AskServers>(node.orders);
  }
  CHECK(node.restarts == (servers_answer ? 0 : 1));
}

TEST_CASE("a waived lease is confirmed as ended only once the tasks have one, and that is stored",
          "[client][standby]") {
  PairedPrimary node;
  node.answer<Primary::Save>();
  node.standby.waived = true;
  node.standby.waiver = "waiver";
  node.follow();
  node.answer<Primary::Save>();
  CHECK_FALSE(node.term);
  node.standby.waived = false;
  node.follow();
  CHECK_FALSE(node.term);
  CHECK_FALSE(node.answer<model::StandbyReport>());
  node.extend(node.stamp());
  CHECK(node.term.value().ends == node.now + limits::kStandbyLease);
  CHECK_FALSE(node.answer<model::StandbyReport>());
  node.answer<Primary::Save>();
  CHECK(node.answer<model::StandbyReport>().value().ended_waiver == "waiver");
}

TEST_CASE("a node whose clock stood still ends its lease when it learns that the volume has left",
          "[client][standby]") {
  PairedPrimary node;
  node.extend(node.stamp());
  auto later = model::NodeOrders{.epoch = GENERATE(Index{}, Index{9})};
  const auto lease = later.epoch == node.orders.epoch ? node.now : node.now + limits::kStandbyLease;
  SECTION("from its orders") { node.tell(std::make_shared<const model::NodeOrders>(later)); }
  SECTION("from its request for a lease") { REQUIRE(node.answer<Primary::AskServers>(later)); }
  CHECK(node.term.value().ends == lease);
}

TEST_CASE("the image file grows ahead of its use, and leaves room on its disk", "[client][standby]") {
  const auto mib = [](std::uint64_t unallocated, std::uint64_t disk_free, std::uint64_t more = 0) {
    return wanted_size({std::uint64_t{1024} << 20, unallocated << 20, disk_free << 20}, more << 20) >> 20;
  };
  CHECK(mib(512, 4000) == 1024);
  CHECK(mib(0, 4000) == 1024 + 640);
  CHECK(mib(0, 4000, 1024) == 2048 + 640);
  CHECK(mib(0, 1'000'000) == 1024 + 5120);
  CHECK(mib(0, 256 + 64) == 1024 + 64);
  CHECK(mib(0, 100) == 1024);
}
