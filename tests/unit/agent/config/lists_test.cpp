// SPDX-License-Identifier: MPL-2.0
#include "agent/config/lists.h"

#include <catch2/catch.hpp>

using namespace agent::config;

TEST_CASE("a list in one text is split at its commas", "[agent][config]") {
  CHECK(split_list("") == Texts{});
  CHECK(split_list(" raw_exec , exec,,\n docker ") == Texts{"raw_exec", "exec", "docker"});
}

TEST_CASE("ports and ranges of ports are put in order", "[agent][config]") {
  using Spans = std::vector<PortSpan>;
  CHECK(parse_ports("").value().empty());
  CHECK(parse_ports("80, 22 ,8500-8600").value() == Spans{{22, 22}, {80, 80}, {8500, 8600}});
  CHECK(parse_ports("1-65535,80").value() == Spans{{1, 65535}});
  CHECK(parse_ports("10-20,21,15-30").value() == Spans{{10, 30}});
}

TEST_CASE("what is no port is named", "[agent][config]") {
  const auto* text =
      GENERATE("0", "65536", "http", "20-10", "5-", "-5", "1-2-3", "22;80", "99999999999999999999");
  CAPTURE(text);
  const auto ports = parse_ports(std::string("80,") + text);
  REQUIRE_FALSE(ports.ok());
  CHECK(ports.error().detail.find("\"" + std::string(text) + "\"") == 0);
}
