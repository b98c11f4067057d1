// SPDX-License-Identifier: MPL-2.0
#include "core/history/bisection.h"

#include <catch2/catch.hpp>
#include <set>

using namespace core;
using namespace core::history;

namespace {

std::vector<std::uint64_t> indexes_of(const std::vector<Step>& steps) {
  std::vector<std::uint64_t> out;
  for (const auto& step : steps) out.push_back(step.index.value);
  return out;
}

// Steps 1 to `count`.
std::vector<std::uint64_t> search(std::uint64_t count, std::uint64_t first_bad,
                                  const std::set<std::uint64_t>& skipped, int& judged) {
  std::vector<Step> steps;
  for (std::uint64_t i = 1; i <= count; ++i) steps.push_back({Index{i}, {}});
  const auto found = bisect(steps, [&](const Step& step) -> Result<Verdict> {
    ++judged;
    return skipped.contains(step.index.value) ? Verdict::unknown
           : step.index.value >= first_bad    ? Verdict::bad
                                              : Verdict::good;
  });
  REQUIRE(found.ok());
  return indexes_of(*found);
}

}  // namespace

TEST_CASE("bisection finds the first bad step with few judgements", "[history]") {
  for (std::uint64_t count = 1; count <= 31; ++count)
    for (std::uint64_t bad = 1; bad <= count + 1; ++bad) {
      int judged = 0;
      CHECK(search(count, bad, {}, judged) ==
            (bad > count ? std::vector<std::uint64_t>{} : std::vector{bad}));
      CHECK(judged <= 5);
    }
}

TEST_CASE("skipped steps just before the first bad one stay suspects", "[history]") {
  int judged = 0;
  CHECK(search(9, 7, {2, 5, 6}, judged) == std::vector<std::uint64_t>{5, 6, 7});
  CHECK(search(9, 7, {4, 5, 8}, judged) == std::vector<std::uint64_t>{7});
}

TEST_CASE("steps are versions or all entries, each with the version in force", "[history]") {
  std::vector<HistoryEntry> history(5);
  for (std::size_t i = 0; i < history.size(); ++i) history[i].index.value = std::array{3, 5, 5, 8, 9}[i];
  history[0].version = 0;
  history[1].version = 1;
  history[4].version = 2;
  CHECK(indexes_of(steps_between(history, Index{3}, Index{9}, true)) == std::vector<std::uint64_t>{5, 9});
  const auto all = steps_between(history, Index{4}, Index{8}, false);
  REQUIRE(indexes_of(all) == std::vector<std::uint64_t>{5, 8});
  CHECK(all[1].version == 1U);
}
