// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/after.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;

namespace {

test::JobBuilder job(const std::string& id, std::vector<std::string> after,
                     const std::string& type = "service") {
  return test::JobBuilder(id).type(type).with([&](Job& j) { j.after = std::move(after); });
}

// What registering the job is answered with; "" if it may wait so.
std::string refusal(const test::MemoryState& state, const test::JobBuilder& wanted) {
  const auto checked = check_order(wanted.build(), [&](const JobKey& key) { return state.job(key); });
  return checked.ok() ? "" : checked.error().detail;
}

}  // namespace

TEST_CASE("what is waited for is a job and a state", "[model][after]") {
  CHECK(read_awaited("db:healthy")->state == AwaitedState::healthy);
  CHECK(read_awaited("urn:db:complete")->job == JobId{"urn:db"});
  for (const auto* text : {"db", "db:", ":healthy", "db:running", "db:Healthy", ""}) {
    CAPTURE(text);
    CHECK_FALSE(read_awaited(text).ok());
  }
  const auto faults = validate(job("web", {"db:up"}).build());
  REQUIRE(faults.size() == 1);
  CHECK(faults[0] == "after \"db:up\": expected \"JOB:complete\" or \"JOB:healthy\"");
}

TEST_CASE("a group waits for what its job waits for, too", "[model][after]") {
  const auto web = job("web", {"db:healthy"}).group("a").group("b").with([](Job& j) {
    j.groups[0].after = {"migrate:complete", "db:healthy"};
  });
  const auto built = web.build();
  using Texts = std::vector<std::string>;
  CHECK(awaited_by(built, built.groups[0]) == Texts{"db:healthy", "migrate:complete"});
  CHECK(awaited_by(built, built.groups[1]) == Texts{"db:healthy"});
  CHECK(awaited_by(built) == Texts{"db:healthy", "migrate:complete"});
}

TEST_CASE("a job cannot wait for itself, neither directly nor through others", "[model][after]") {
  test::MemoryState state;
  state.put(job("db", {"disk:healthy"}).share()).put(job("disk", {"web:healthy"}).share());
  CHECK(refusal(state, job("web", {"web:healthy"})) == "after: the job would wait for itself: web -> web");
  CHECK(refusal(state, job("web", {"other:healthy", "db:healthy"})) ==
        "after: the job would wait for itself: web -> db -> disk -> web");
  CHECK(refusal(state, job("shop", {"db:healthy"})).empty());
  CHECK(refusal(state, job("web", {"nobody:healthy"})).empty());
}

TEST_CASE("a circle among others does not concern a job that waits for them", "[model][after]") {
  test::MemoryState state;
  state.put(job("a", {"b:healthy"}).share()).put(job("b", {"a:healthy"}).share());
  CHECK(refusal(state, job("web", {"a:healthy"})).empty());
}

TEST_CASE("nothing waits for what never comes", "[model][after]") {
  test::MemoryState state;
  state.put(job("db", {}).share()).put(job("migrate", {}, "batch").share());
  state.put(job("nightly", {}, "batch").with([](Job& j) { j.periodic.emplace().spec = "@daily"; }).share());
  CHECK(refusal(state, job("web", {"migrate:complete"})).empty());
  CHECK(refusal(state, job("web", {"db:complete"})) ==
        "after: \"db\" is a service job, which is never complete; wait until it is healthy");
  CHECK(refusal(state, job("web", {"nightly:complete"})) ==
        "after: \"nightly\" is periodic or parameterized, so only its child jobs run; name a child job, or "
        "make this job parameterized and wait for \"complete\"");
  const auto parameterized = [](Job& j) { j.parameterized.emplace(); };
  CHECK(refusal(state, job("report", {"nightly:complete"}, "batch").with(parameterized)).empty());
  CHECK_FALSE(refusal(state, job("report", {"nightly:healthy"}, "batch").with(parameterized)).empty());
}
