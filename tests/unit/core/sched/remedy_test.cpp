// SPDX-License-Identifier: MPL-2.0
#include "core/sched/remedy.h"

#include <catch2/catch.hpp>

#include "tests/support/printers.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

using Texts = std::vector<std::string>;

struct Scene : test::SmallCluster {
  NodeBuilder node(std::uint64_t n, const std::string& name, std::int64_t cpu, std::int64_t memory_mb) {
    NodeBuilder out(n);
    out.resources(cpu, memory_mb).meta("rack", name).with([&](Node& node) { node.name = name; });
    return out;
  }
  Texts remedies(const JobBuilder& job) {
    Rng rng(1);
    return sched::remedies(sched::Fleet(state()), job.build(), 0, options, rng);
  }
};

}  // namespace

TEST_CASE("the node that lacks least is named, with what it lacks", "[sched][remedy]") {
  Scene s;
  s.add(s.node(1, "a", 1000, 1000));
  s.add(s.node(2, "b", 500, 600));
  CHECK(s.remedies(JobBuilder().task("t", 900, 1012)) == Texts{"12 MB of memory more on node \"a\""});
  CHECK(s.remedies(JobBuilder().task("t", 1100, 1012)) ==
        Texts{"100 MHz and 12 MB of memory more on node \"a\""});
  s.run(*s.add(JobBuilder("large").task("t", 800, 800)));
  CHECK(s.remedies(JobBuilder().task("t", 600, 600)) == Texts{"100 MHz more on node \"b\""});
}

TEST_CASE("a node that would do but takes no work is named", "[sched][remedy]") {
  Scene s;
  s.add(s.node(1, "a", 1000, 1000).ineligible());
  CHECK(s.remedies(JobBuilder().task("t", 900, 900)) == Texts{"node \"a\", if it were ready and eligible"});
  s.set_node({test::uuid(1)}, NodeStatus::down);
  CHECK(s.remedies(JobBuilder().task("t", 900, 900)) == Texts{});
}

TEST_CASE("a constraint is named only if there is room without it", "[sched][remedy]") {
  Scene s;
  s.add(s.node(1, "a", 1000, 1000));
  const auto job = [](int cpu) {
    return JobBuilder()
        .task("t", cpu)
        .constraint("${meta.rack}", "=", "b")
        .constraint("${meta.rack}", "!=", "c");
  };
  CHECK(s.remedies(job(900)) == Texts{"to leave out the constraint \"${meta.rack} = b\""});
  CHECK(s.remedies(job(1100)) == Texts{});
}

TEST_CASE("what excludes further allocations of the job is a constraint, too", "[sched][remedy]") {
  Scene s;
  s.add(s.node(1, "a", 1000, 1000));
  const auto job = JobBuilder().task("t", 100).with(
      [](Job& j) { j.constraints.push_back({.ltarget = {}, .rtarget = {}, .operand = "distinct_hosts"}); });
  s.run(*s.add(job));
  CHECK(s.remedies(job) == Texts{"to leave out the constraint \"distinct_hosts\""});
}

TEST_CASE("a driver that no node has is named, with a node's reason", "[sched][remedy]") {
  Scene s;
  const auto needing = [](const std::string& driver) {
    return JobBuilder().task("t", 100, 100).with([&](Job& job) { job.groups[0].tasks[0].driver = driver; });
  };
  s.add(s.node(1, "a", 1000, 1000).with([](Node& node) {
    node.drivers.change(
        [](auto& drivers) { drivers["java"].health_description = "there is no program \"java\""; });
  }));
  CHECK(s.remedies(needing("java")) ==
        Texts{R"(a node with the driver "java" (on node "a": there is no program "java"))"});
  CHECK(s.remedies(needing("other")) == Texts{R"(a node with the driver "other")"});
  s.add(s.node(2, "b", 90, 1000).driver("java"));
  CHECK(s.remedies(needing("java")) == Texts{"10 MHz more on node \"b\""});
}
