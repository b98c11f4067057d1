// SPDX-License-Identifier: MPL-2.0
// The same entries give the same state, however they are cut into batches and however often the
// process began again in between.
#include <catch2/catch.hpp>

#include "core/base/rng.h"
#include "tests/support/printers.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/store/state/random_history.h"

using namespace core;
using namespace core::model;
using store::state::StateMachine;

namespace {

Digest replay(StateMachine& state, const std::vector<raft::Entry>& log, std::size_t from, std::size_t to) {
  const auto batch = state.apply(std::span(log).subspan(from, to - from));
  INFO((batch.ok() ? std::string() : batch.error().detail));
  REQUIRE(batch.ok());
  auto digest = state.digest();
  REQUIRE(digest.ok());
  return *digest;
}

StateMachine opened(const std::string& path) {
  auto state = StateMachine::open(path);
  INFO((state.ok() ? std::string() : state.error().detail));
  REQUIRE(state.ok());
  return std::move(state).value();
}

}  // namespace

TEST_CASE("one batch, many batches and restarts in between end in the same state", "[state][replay]") {
  const auto seed = GENERATE(range(1U, 13U));
  CAPTURE(seed);
  test::RandomHistory history(seed);
  const auto log = history.make(300);
  const auto expected = history.digest();

  SECTION("all in one batch") {
    auto state = opened(":memory:");
    CHECK(replay(state, log, 0, log.size()) == expected);
  }
  SECTION("in batches of any size, the process beginning again between some of them") {
    test::TempDir directory;
    Rng rng(seed);
    auto state = std::make_unique<StateMachine>(opened(directory / "state.db"));
    Digest last;
    for (std::size_t at = 0; at < log.size();) {
      const auto end = std::min<std::size_t>(log.size(), at + 1 + rng.below(40));
      last = replay(*state, log, at, end);
      at = end;
      if (rng.below(3) != 0) continue;
      state.reset();
      state = std::make_unique<StateMachine>(opened(directory / "state.db"));
      REQUIRE(state->applied() == log[at - 1].id);
      REQUIRE(state->meta().digest == log[at - 1].digest);
      REQUIRE(*state->digest() == last);
    }
    CHECK(last == expected);
  }
}

TEST_CASE("changes and outcomes do not depend on batches or restarts", "[state][replay]") {
  const auto seed = GENERATE(range(20U, 24U));
  CAPTURE(seed);
  test::RandomHistory history(seed);
  const auto log = history.make(200);
  test::TempDir directory;
  auto whole = opened(":memory:");
  auto batch = whole.apply(log);
  REQUIRE(batch.ok());
  std::size_t change = 0;
  for (std::size_t i = 0; i < log.size(); ++i) {
    auto state = opened(directory / "state.db");
    const auto one = state.apply({&log[i], 1});
    REQUIRE(one.ok());
    CHECK(one->applied[0].id == batch->applied[i].id);
    CHECK(one->applied[0].outcome.ok() == batch->applied[i].outcome.ok());
    CHECK(one->applied[0].job_modify_index == batch->applied[i].job_modify_index);
    for (const auto& c : one->changes) {
      REQUIRE(change < batch->changes.size());
      CHECK(c.index == batch->changes[change].index);
      CHECK(c.fact.index() == batch->changes[change].fact.index());
      ++change;
    }
  }
  CHECK(change == batch->changes.size());
}
