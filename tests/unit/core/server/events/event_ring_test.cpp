// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/log/event.h"
#include "core/server/events/event_ring.h"
#include "tests/support/builders.h"
#include "tests/support/csi_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using server::Applied;
using server::EventRing;
using test::JobBuilder;

namespace {

// One write that registered a job.
Applied registered(std::uint64_t index, const std::string& job) {
  Applied out;
  out.entries.push_back({.id = {.term = {}, .index = Index{index}},
                         .index = Index{index},
                         .answer = {},
                         .repeats = nullptr,
                         .type = JobRegistered::kType});
  out.changes.push_back({.index = Index{index}, .fact = JobChanged{JobBuilder(job).share()}});
  return out;
}

std::string names_in(EventRing& ring) {
  std::string out;
  for (auto number = ring.first(); number < ring.end(); ++number)
    for (const auto& event : ring.at(number).events()) out += event.key + "@" + to_string(event.index) + " ";
  return out;
}

}  // namespace

TEST_CASE("a write tells what it changed, in Nomad's words", "[server][events]") {
  EventRing ring(10);
  REQUIRE(ring.add(registered(5, "web")));
  const auto& events = ring.at(ring.first()).events();
  REQUIRE(events.size() == 1);
  const auto& event = events.front();
  CHECK(event.topic == "Job");
  CHECK(event.type == "JobRegistered");
  CHECK(event.key == "web");
  CHECK(event.ns == "default");
  CHECK(event.json.starts_with(
      R"({"Topic":"Job","Type":"JobRegistered","Key":"web","Namespace":"default","FilterKeys":null,"Index":5,"Payload":{"Job":{)"));
}

TEST_CASE("variables are told of without their items", "[server][events]") {
  auto variable = std::make_shared<Variable>();
  variable->key = {"apps", "db/password"};
  variable->sealed.bytes = "hidden";
  Applied write;
  write.changes.push_back({.index = Index{3}, .fact = VariableChanged{variable, true}});
  EventRing ring(2);
  REQUIRE(ring.add(write));
  const auto& event = ring.at(ring.first()).events().at(0);
  CHECK(event.topic == "Variable");
  CHECK(event.key == "db/password");
  CHECK(event.ns == "apps");
  CHECK(event.json.find(R"("Deleted":true)") != std::string::npos);
  CHECK(event.json.find("hidden") == std::string::npos);
}

TEST_CASE("a plugin is told of when what nodes say of it changes", "[server][events]") {
  auto state = std::make_shared<test::MemoryState>();
  EventRing ring(9);
  const auto write = [&](std::uint64_t index, bool disks, std::uint64_t node) {
    auto built = test::NodeBuilder(node).with(test::with_disks(disks)).build();
    built.modify_index = Index{index};
    const auto shared = std::make_shared<const Node>(std::move(built));
    state->put(shared);
    Applied out;
    out.view = state;
    out.changes.push_back({.index = Index{index}, .fact = NodeChanged{shared}});
    ring.add(out);
    std::string topics;
    for (const auto& event : ring.at(ring.end() - 1).events()) topics += std::string(event.topic) + " ";
    return topics;
  };
  CHECK(write(3, true, 1) == "Node CSIPlugin ");
  CHECK(write(4, true, 1) == "Node ");
  CHECK(write(5, true, 2) == "Node CSIPlugin ");
}

TEST_CASE("so many writes are kept, and their numbers go on", "[server][events]") {
  EventRing ring(2);
  for (std::uint64_t i = 1; i <= 4; ++i) ring.add(registered(10 * i, "j" + std::to_string(i)));
  CHECK(names_in(ring) == "j3@30 j4@40 ");
  CHECK(ring.first() == 2);
  CHECK(ring.end() == 4);
  CHECK(ring.from(Index{}) == 2);
  CHECK(ring.from(Index{31}) == 3);
  CHECK(ring.from(Index{99}) == 3);
}

TEST_CASE("changes without an event wake no subscriber", "[server][events]") {
  EventRing ring(2);
  Applied quiet;
  quiet.changes.push_back({.index = Index{3}, .fact = EvalRemoved{}});
  CHECK_FALSE(ring.add(quiet));
  CHECK(ring.first() == ring.end());
}

TEST_CASE("after a restore everybody begins again", "[server][events]") {
  EventRing ring(4);
  ring.add(registered(10, "web"));
  const auto next = ring.end();
  Applied restored;
  restored.replaced = true;
  CHECK(ring.add(restored));
  CHECK(ring.first() > next);
  CHECK(ring.first() == ring.end());
}

TEST_CASE("a ring that is held keeps a burst of writes until it is trimmed", "[server][events]") {
  EventRing ring(1);
  ring.hold(true);
  ring.add(registered(5, "a"));
  ring.add(registered(6, "b"));
  CHECK(names_in(ring) == "a@5 b@6 ");
  ring.trim();
  CHECK(names_in(ring) == "b@6 ");
  CHECK(!ring.has_all_from(Index{5}));
}
