// SPDX-License-Identifier: MPL-2.0
// rule_cases.json: constraints with what the scheduler of HashiCorp Nomad 1.1.0 (go-version 1.2.1-dev) made
// of them, one a line: the node's value, the operand, the wanted value, and "true", "false" or "refused".
#include "core/sched/rules/rule_faults.h"

#include <catch2/catch.hpp>

#include <fstream>
#include <sstream>

#include "core/sched/rules/constraint.h"
#include "core/sched/rules/text.h"
#include "tests/support/builders.h"

using namespace core;
using test::JobBuilder;

namespace {

using Texts = std::vector<std::string>;

std::string verdict(const std::string& value, const std::string& operand, const std::string& wanted) {
  const auto job = JobBuilder().constraint("${meta.x}", operand, wanted).build();
  if (!model::validate(job).empty() || !sched::constraint_faults(job).empty()) return "refused";
  const auto node = test::NodeBuilder().meta("x", value).build();
  return sched::Predicate(job.constraints[0]).holds(node) ? "true" : "false";
}

// The answer where it differs from that of 1.1.0 on purpose; else empty.
std::string own_verdict(const std::string& value, const std::string& operand, const std::string& wanted) {
  if (operand.empty()) return verdict(value, "=", wanted);  // as in v0.1.x
  const auto a = sched::parse_number(value), b = sched::parse_number(wanted);
  if (!a || !b) return {};
  // Numbers are ordered by value, not by character.
  if (operand == "<") return *a < *b ? "true" : "false";
  if (operand == ">") return *a > *b ? "true" : "false";
  if (operand == ">=") return *a >= *b ? "true" : "false";
  return {};
}

}  // namespace

TEST_CASE("constraints hold, fail and are refused as in Nomad", "[sched][constraint]") {
  std::stringstream text;
  text << std::ifstream("tests/unit/core/sched/rule_cases.json").rdbuf();
  const auto cases = from_json<std::vector<Texts>>(text.str()).value();
  REQUIRE(cases.size() == 180);
  for (const auto& c : cases) {
    CAPTURE(c);
    const auto own = own_verdict(c[0], c[1], c[2]);
    CHECK(verdict(c[0], c[1], c[2]) == (own.empty() ? c[3] : own));
  }
}

TEST_CASE("rules that do not parse are found in groups and tasks", "[sched][constraint]") {
  auto job = JobBuilder().constraint("${meta.a}", "version", "${meta.b}").build();
  CHECK(sched::constraint_faults(job).empty());
  job.groups[0].constraints.push_back({"${meta.a}", "~> 1.2", "semver"});
  job.groups[0].tasks[0].constraints.push_back({"${meta.a}", "(", "regexp"});
  job.groups[0].affinities.push_back({"${meta.a}", "abc", "version", 50});
  CHECK(sched::constraint_faults(job) ==
        Texts{"Semver constraint is invalid: \"~> 1.2\"", "Regular expression failed to compile: \"(\""});
  CHECK(sched::affinity_faults(job) == Texts{"Version constraint is invalid: \"abc\""});
}
