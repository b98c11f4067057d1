// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/command_wire.h"

#include <catch2/catch.hpp>

#include <set>

#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "tests/support/all_kinds.h"

using namespace core;
using namespace core::server;

TEST_CASE("every command has a method of its own and comes back as what it was", "[server][wire]") {
  std::set<std::uint16_t> methods;
  for (const auto& command : test::all_commands()) {
    const auto wire = to_wire(command);
    CHECK(wire.method != 0);
    CHECK(methods.insert(wire.method).second);
    const auto back = command_from_wire(wire.method, wire.body);
    REQUIRE(back.ok());
    CHECK(back->index() == command.index());
    CHECK(to_wire(*back).method == wire.method);
  }
}

TEST_CASE("a command's fields travel", "[server][wire]") {
  const UpdateNodeStatus sent{.node = NodeId{"n1"}, .secret_id = "s", .status = model::NodeStatus::down};
  const auto wire = to_wire(sent);
  const auto back = command_from_wire(wire.method, wire.body);
  REQUIRE(back.ok());
  const auto& got = back->as<UpdateNodeStatus>();
  CHECK(got.node == sent.node);
  CHECK(got.secret_id == "s");
  CHECK(got.status == model::NodeStatus::down);
}

TEST_CASE("what is no command is refused", "[server][wire]") {
  CHECK(command_from_wire(Query::kMethod, "{}").error().code == Errc::unsupported);
  CHECK(command_from_wire(RegisterJob::kMethod, "{").error().code == Errc::invalid);
  CHECK_FALSE(command_from_wire(DrainNode::kMethod, R"({"NodeID":5})").ok());
}
