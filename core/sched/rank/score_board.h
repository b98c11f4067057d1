// SPDX-License-Identifier: MPL-2.0
// The scores of all candidates, and the best of each block of them. A placement changes one score, so the
// next one finds the best without reading them all.
#pragma once

#include <limits>
#include <optional>
#include <vector>

namespace core::sched {

// The score of a candidate that will not do.
inline constexpr double kOut = -std::numeric_limits<double>::infinity();

class ScoreBoard {
 public:
  ScoreBoard() = default;
  explicit ScoreBoard(std::vector<double> scores);

  std::size_t size() const { return scores_.size(); }
  double operator[](std::size_t i) const { return scores_[i]; }
  void set(std::size_t i, double score);

  // The first with the best score; unset if all are kOut.
  std::optional<std::size_t> best() const;
  // At most `count` that are not kOut, best first; of equal ones the first.
  std::vector<std::size_t> top(std::size_t count) const;

 private:
  double best_in(std::size_t block) const;

  std::vector<double> scores_;
  std::vector<double> best_by_block_;
};

}  // namespace core::sched
