// SPDX-License-Identifier: MPL-2.0
#include "cli/cluster/doctor_table.h"

#include <catch2/catch.hpp>

TEST_CASE("doctor folds what is well and the jobs of one node, but no data", "[cli]") {
  using core::server::Verdict;
  using Kind = cli::enroll::LossFinding::Kind;
  std::vector<cli::enroll::LossFinding> losses{{Kind::harmless, "two", "nothing"}};
  for (const char* name : {"a", "b", "c", "d"}) {
    losses.push_back({Kind::outage, "one", "it stops", name});
    losses.push_back({Kind::data, "one", name});
  }
  const std::vector<core::server::Finding> findings{{"nodes", Verdict::warning, "x is down", "start it"},
                                                    {"nodes", Verdict::ok, "2 up"},
                                                    {"disk", Verdict::ok, "fine"},
                                                    {"clocks", Verdict::ok, "fine"},
                                                    {"loss", Verdict::ok, "without one: a"}};
  CHECK(cli::enroll::finding_rows(findings, losses, true) ==
        std::vector<cli::Row>{{"Verdict", "Check", "Finding"},
                              {"warning", "nodes", "x is down"},
                              {"", "", "-> start it"},
                              {"risk", "data", "without one: a"},
                              {"risk", "data", "without one: b"},
                              {"risk", "data", "without one: c"},
                              {"risk", "data", "without one: d"},
                              {"risk", "outage", "without one: 4 jobs stop, wholly or in part: a, b, c, d"},
                              {"ok", "", "clocks, disk (-verbose has more)"}});
}
