// SPDX-License-Identifier: MPL-2.0
// A state that leaves parts of its allocations in the file answers as one that has them in memory.
#include "store/state/read/alloc_file.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <thread>

#include "store/state/commit.h"
#include "store/state/image.h"
#include "tests/unit/store/state/random_history.h"
#include "tests/unit/store/state/reading.h"

using namespace core;
using namespace core::model;
using store::state::StateMachine;

namespace {

StateMachine machine_at(const std::string& path, StateMachine::Recent recent) {
  auto state = StateMachine::open(path, recent);
  INFO((state.ok() ? std::string() : state.error().detail));
  REQUIRE(state.ok());
  return std::move(state).value();
}

std::string api_text(const Allocation& alloc) {
  return alloc_stub_to_api(alloc, alloc.job->type, true) + alloc_to_api(alloc, "");
}

std::vector<std::string> api_texts(const StateView& view) {
  std::vector<std::string> out;
  view.scan_allocs("", [&](const Allocation& alloc) { return out.push_back(api_text(alloc)), true; });
  return out;
}

AllocsUpdatedByClient eventful_report(const test::Scene& s, std::uint64_t n, ClientStatus status,
                                      const std::string& message) {
  auto event = s.reporting(n, status);
  auto& task = event.allocs[0].task_states["server"];
  task.state = status == ClientStatus::running ? TaskStatus::running : TaskStatus::dead;
  task.started_at = {s.feed.time()};
  task.events.push_back({"Started", s.feed.time(), "", {}});
  task.events.push_back({"Terminated", s.feed.time(), message + " \"<\n\xc3\xa9", {{"exit_code", "3"}}});
  return event;
}

}  // namespace

TEST_CASE("the API shows the same after allocations have left memory, and after a restart", "[state][load]") {
  const auto seed = GENERATE(range(1U, 7U));
  CAPTURE(seed);
  test::RandomHistory history(seed);
  const auto log = history.make(500);
  Rng rng(seed);
  test::TempDir directory;
  const auto path = directory / "state.db";
  auto whole = machine_at(":memory:", std::nullopt);
  std::optional state = machine_at(path, 0);
  std::shared_ptr<store::state::Commit> commit;
  // Old views, and the changes that the event stream keeps.
  std::vector<std::pair<std::shared_ptr<const StateView>, std::vector<std::string>>> views;
  std::vector<std::pair<AllocPtr, std::string>> changed;
  const auto check_old = [&] {
    for (const auto& [view, then] : views) REQUIRE(api_texts(*view) == then);
    for (const auto& [alloc, then] : changed) REQUIRE(api_text(*alloc) == then);
  };
  for (std::size_t at = 0; at < log.size();) {
    const auto entries = std::span(log).subspan(at, std::min<std::size_t>(log.size() - at, 1 + rng.below(6)));
    at += entries.size();
    const auto ours = test::facts<AllocChanged>(state->advance(entries).value().changes);
    const auto theirs = test::facts<AllocChanged>(whole.apply(entries).value().changes);
    REQUIRE(ours.size() == theirs.size());
    for (std::size_t i = 0; i < ours.size(); ++i)
      changed.emplace_back(ours[i].alloc, api_text(*theirs[i].alloc));
    if (commit) {
      commit->write();
      commit.reset();
      REQUIRE(state->end_commit().ok());
    }
    if (rng.below(4) > 0) commit = state->begin_commit().value();
    if (rng.below(4) == 0) views.emplace_back(state->view(), api_texts(*whole.view()));
    if (rng.below(30) > 0) continue;
    REQUIRE(state->commit().ok());
    commit.reset();
    check_old();
    views.clear();
    changed.clear();
    state.reset();
    state = machine_at(path, 0);
    REQUIRE(api_texts(*state->view()) == api_texts(*whole.view()));
  }
  CHECK(state->digest().value() == history.digest());
  check_old();
}

TEST_CASE("a view keeps its allocations while their rows change, go and are replaced", "[state][load]") {
  constexpr std::uint64_t kCount = 20;
  test::TempDir directory;
  test::Scene s(directory / "state.db");
  auto reader = test::opened_reader(directory / "state.db");
  REQUIRE(store::state::write_image(reader, directory / "empty.db").ok());
  auto placing = s.placing(1, kCount);
  for (auto& placement : placing.plans[0].placements) {
    placement.networks["server"].emplace_back().ip = placement.name;
    placement.metrics.append("AllocationTime", Duration(7));
  }
  s.done(placing);
  for (std::uint64_t n = 1; n <= kCount; ++n)
    s.done(eventful_report(s, n, n % 2 == 0 ? ClientStatus::running : ClientStatus::complete, "first"));
  const auto wanted = api_texts(s.view());
  const auto text = to_json(*s.alloc(1));
  s.state = machine_at(":memory:", std::nullopt);
  s.state = machine_at(directory / "state.db", 0);
  const auto view = s.state.view();
  REQUIRE(s.alloc(2)->task_states.stored_json().has_value());
  CHECK(to_json(from_json<Allocation>(*store::state::AllocFile::answer_fork(*view, s.alloc(1)->id.text))
                    .value()) == text);

  std::atomic<bool> same = true;
  std::jthread other([&](const std::stop_token& stop) {
    do
      if (api_texts(*view) != wanted) same = false;
    while (!stop.stop_requested());
  });
  Reaped reaped{.collected_by = "eval-gc", .evals = {}, .allocs = {}, .jobs = {}};
  for (std::uint64_t n = 1; n <= kCount / 2; ++n) {
    reaped.allocs.push_back(s.alloc(n)->id);
    s.done(s.stopping(n));
    s.done(eventful_report(s, n, ClientStatus::failed, "second"));
  }
  s.done(reaped);
  REQUIRE(s.alloc(1) == nullptr);
  REQUIRE(s.state.install(directory / "empty.db").ok());
  REQUIRE(s.alloc(kCount) == nullptr);
  other.request_stop();
  other.join();
  CHECK(same);
  CHECK(api_texts(*view) == wanted);
}
