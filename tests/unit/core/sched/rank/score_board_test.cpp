// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/score_board.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "core/base/rng.h"

TEST_CASE("the best scores are those that a stable sort puts first", "[sched]") {
  using core::sched::kOut;
  core::Rng rng(1);
  const auto draw = [&] { return rng.chance(300) ? kOut : static_cast<double>(rng.below(50)) / 10; };
  std::vector<double> scores(GENERATE(0U, 1U, 63U, 64U, 65U, 300U));
  std::generate(scores.begin(), scores.end(), draw);
  core::sched::ScoreBoard board(scores);
  for (int round = 0; round < 400; ++round) {
    std::vector<std::size_t> sorted;
    for (std::size_t i = 0; i < scores.size(); ++i)
      if (scores[i] != kOut) sorted.push_back(i);
    std::stable_sort(sorted.begin(), sorted.end(), [&](auto a, auto b) { return scores[a] > scores[b]; });
    REQUIRE(board.best() == (sorted.empty() ? std::nullopt : std::optional(sorted.front())));
    sorted.resize(std::min<std::size_t>(sorted.size(), 5));
    REQUIRE(board.top(5) == sorted);
    if (scores.empty()) break;
    const auto changed = rng.chance(500) ? board.best().value_or(0) : rng.below(scores.size());
    board.set(changed, scores[changed] = draw());
  }
}
