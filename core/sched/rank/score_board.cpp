// SPDX-License-Identifier: MPL-2.0
#include "core/sched/rank/score_board.h"

#include <algorithm>
#include <utility>

namespace core::sched {
namespace {

// About the square root of a large cluster's nodes.
constexpr std::size_t kScoresPerBlock = 64;

}  // namespace

ScoreBoard::ScoreBoard(std::vector<double> scores) : scores_(std::move(scores)) {
  best_by_block_.resize((size() + kScoresPerBlock - 1) / kScoresPerBlock);
  for (std::size_t block = 0; block < best_by_block_.size(); ++block) best_by_block_[block] = best_in(block);
}

// Four maxima side by side: the CPU computes them in parallel, while a single one waits for each comparison.
double ScoreBoard::best_in(std::size_t block) const {
  double a = kOut, b = kOut, c = kOut, d = kOut;
  auto i = block * kScoresPerBlock;
  const auto end = std::min(i + kScoresPerBlock, size());
  for (; i + 4 <= end; i += 4) {
    a = std::max(a, scores_[i]);
    b = std::max(b, scores_[i + 1]);
    c = std::max(c, scores_[i + 2]);
    d = std::max(d, scores_[i + 3]);
  }
  for (; i < end; ++i) a = std::max(a, scores_[i]);
  return std::max({a, b, c, d});
}

void ScoreBoard::set(std::size_t i, double score) {
  scores_[i] = score;
  best_by_block_[i / kScoresPerBlock] = best_in(i / kScoresPerBlock);
}

std::optional<std::size_t> ScoreBoard::best() const {
  const auto block = std::max_element(best_by_block_.begin(), best_by_block_.end());
  if (block == best_by_block_.end() || *block == kOut) return std::nullopt;
  auto i = static_cast<std::size_t>(block - best_by_block_.begin()) * kScoresPerBlock;
  while (scores_[i] != *block) ++i;
  return i;
}

// Keeps a sorted list of the best so far. Few blocks have a score that is good enough to enter it.
std::vector<std::size_t> ScoreBoard::top(std::size_t count) const {
  std::vector<std::size_t> best;
  const auto enters = [&](double score) {
    return score > (best.size() < count ? kOut : scores_[best.back()]);
  };
  const auto better = [&](auto a, auto b) { return scores_[a] > scores_[b]; };
  for (std::size_t block = 0; count > 0 && block < best_by_block_.size(); ++block) {
    if (!enters(best_by_block_[block])) continue;
    for (auto i = block * kScoresPerBlock; i < std::min((block + 1) * kScoresPerBlock, size()); ++i) {
      if (!enters(scores_[i])) continue;
      if (best.size() == count) best.pop_back();
      best.insert(std::upper_bound(best.begin(), best.end(), i, better), i);
    }
  }
  return best;
}

}  // namespace core::sched
