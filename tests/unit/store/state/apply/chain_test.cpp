// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/chain.h"

#include <catch2/catch.hpp>

#include "core/base/text/base64.h"
#include "tests/support/printers.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/store/state/scene.h"

using namespace core;
using namespace core::model;

namespace {

using Meta = std::map<std::string, std::string>;

const JobKey kConvert{"default", {"convert"}}, kRun{"default", {"convert/dispatch-1-a"}},
    kPublish{"default", {"publish"}};

// "convert" has a child with two allocations, which run.
struct Chain : test::Scene {
  explicit Chain(const std::string& path = ":memory:") : Scene(path) {
    submit(test::JobBuilder("convert").type("batch").count(2).with([](Job& j) {
      j.parameterized.emplace().meta_optional = {"name", "url"};
    }));
    const Dispatch wanted{.id = kRun.id,
                          .payload = to_base64("picture"),
                          .meta = {{"name", "cat"}, {"url", "old"}},
                          .token = ""};
    done(JobDispatched{kConvert, wanted, {}});
    const auto run = view().job(kRun);
    std::vector<AllocPtr> allocs;
    for (const std::uint64_t i : {0, 1})
      allocs.push_back(test::AllocBuilder(run, node(1), i).id(test::uuid(0xa000 + i)).share());
    done(PlansApplied{{test::plan_of(test::EvalBuilder(2, *run).build(), *run, allocs)}, {}});
  }
  void submit(const test::JobBuilder& wanted) {
    JobRegistered event;
    event.job = wanted.build();
    done(event);
  }
  void follow(Parameterized wanted) {
    submit(test::JobBuilder("publish").type("batch").with([&](Job& j) {
      j.after = {"convert:complete"};
      j.parameterized = wanted;
    }));
  }
  AllocsUpdatedByClient completing(std::uint64_t n, const Meta& result = {}) const {
    auto event = reporting(n, ClientStatus::complete);
    auto& task = event.allocs[0].task_states["task"];
    task.state = TaskStatus::dead;
    task.events = {result_event(result, {})};
    return event;
  }
};

std::vector<JobPtr> published(const StateView& view) {
  std::vector<JobPtr> out;
  view.each_job([&](const JobPtr& job) {
    if (job->parent_id == "publish") out.push_back(job);
  });
  return out;
}

}  // namespace

TEST_CASE("a child that completes dispatches the follower once, with the keys that it takes",
          "[state][chain]") {
  Chain chain;
  chain.follow({.payload = "optional", .meta_required = {"url"}, .meta_optional = {"name", "size"}});
  chain.done(chain.completing(1, {{"url", "new"}, {"secret", "x"}}));
  CHECK(published(chain.view()).empty());
  chain.done(chain.completing(0));
  REQUIRE(published(chain.view()).size() == 1);
  const auto next = published(chain.view())[0];
  CHECK(next->meta == Meta{{"name", "cat"}, {"url", "new"}});
  CHECK(next->payload == to_base64("picture"));
  REQUIRE(chain.view().evals_of(key(*next)).size() == 1);
  CHECK(chain.view().evals_of(key(*next))[0]->status == EvalStatus::pending);

  chain.done(EvalsUpdated{{test::EvalBuilder(3, *chain.view().job(kRun)).build()}});
  chain.done(chain.ending(3));
  CHECK(published(chain.view()).size() == 1);
}

TEST_CASE("nothing follows a child that failed or was stopped, and a stopped job follows nothing",
          "[state][chain]") {
  Chain chain;
  chain.follow({.payload = "forbidden", .meta_required = {}, .meta_optional = {}});
  chain.done(chain.completing(0));
  SECTION("failed") { chain.done(chain.reporting(1, ClientStatus::failed)); }
  SECTION("stopped") { chain.done(JobDeregistered{kRun, false, {}}); }
  SECTION("the follower is stopped") { chain.done(JobDeregistered{kPublish, false, {}}); }
  SECTION("the follower is purged") { chain.done(JobDeregistered{kPublish, true, {}}); }
  if (!chain.alloc(1)->terminal()) chain.done(chain.completing(1));
  CHECK(chain.view().job(kRun)->status == JobStatus::dead);
  CHECK(published(chain.view()).empty());
}

TEST_CASE("a follower that lacks a key gets a failed evaluation", "[state][chain]") {
  Chain chain;
  chain.follow({.payload = "optional", .meta_required = {"size"}, .meta_optional = {}});
  chain.done(chain.completing(0));
  chain.done(chain.completing(1));
  CHECK(published(chain.view()).empty());
  const auto evals = chain.view().evals_of(kPublish);
  REQUIRE(evals.size() == 1);
  CHECK(evals[0]->status == EvalStatus::failed);
  CHECK(evals[0]->status_description ==
        "not dispatched after convert/dispatch-1-a: Dispatch did not provide required meta keys: [size]");
}

TEST_CASE("a chain goes on after a restart, as on a server that had none", "[state][chain]") {
  const test::TempDir directory;
  const auto path = directory / "state.db";
  Chain steady;
  std::optional<Chain> stopped(path);
  for (auto* chain : {&steady, &*stopped}) {
    chain->follow({.payload = "optional", .meta_required = {}, .meta_optional = {}});
    chain->done(chain->completing(0));
  }
  stopped.reset();
  test::Fed restarted(path);
  steady.done(steady.completing(1));
  restarted.apply_entry(steady.feed.log().back());
  CHECK(published(restarted.view()).size() == 1);
  CHECK(restarted.digest() == steady.digest());
}
