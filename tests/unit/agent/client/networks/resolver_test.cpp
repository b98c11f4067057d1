// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/resolver.h"

#include <catch2/catch.hpp>

using agent::client::resolver_for_own_network;

TEST_CASE("a task in its own network gets the agent in place of a resolver on the loopback", "[networks]") {
  const std::string stub = "search office.test\nnameserver\t127.0.0.53\n", behind = "nameserver 192.0.2.53\n";
  CHECK(resolver_for_own_network(stub, behind, true) ==
        "search office.test\nnameserver 169.254.53.53\nnameserver 192.0.2.53\n");
  CHECK(resolver_for_own_network(stub, behind, false) == "search office.test\nnameserver 192.0.2.53\n");
  CHECK(resolver_for_own_network("nameserver ::1\nnameserver 10.0.0.1\n", behind, false) ==
        "nameserver 10.0.0.1\n");
  CHECK(resolver_for_own_network("nameserver 10.0.0.1\n", behind, true) == "nameserver 10.0.0.1\n");
}
