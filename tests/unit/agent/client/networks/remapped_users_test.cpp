// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/remapped_users.h"

#include <catch2/catch.hpp>

TEST_CASE("the id map has all ranges of the user who owns the containers' root, one after the other") {
  const auto ranges = "ann:100000:65536\ndockremap:200000:1000\nbroken\ndockremap:300000:500\n";
  CHECK(agent::client::id_map(ranges, "200000") == "0 200000 1000\n1000 300000 500\n");
  CHECK(agent::client::id_map(ranges, "200001").empty());
}
