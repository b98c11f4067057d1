// SPDX-License-Identifier: MPL-2.0
#include "cli/text/nearest.h"

#include <algorithm>

namespace cli {
namespace {

// The optimal string alignment distance: Damerau-Levenshtein in which no substring is edited twice.
std::size_t slips(std::string_view a, std::string_view b) {
  std::vector<std::vector<std::size_t>> to(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i) {
    for (std::size_t j = 0; j <= b.size(); ++j) {
      if (i == 0 || j == 0) {
        to[i][j] = i + j;
        continue;
      }
      to[i][j] =
          std::min({to[i - 1][j] + 1, to[i][j - 1] + 1, to[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        to[i][j] = std::min(to[i][j], to[i - 2][j - 2] + 1);
    }
  }
  return to[a.size()][b.size()];
}

}  // namespace

std::optional<std::string_view> nearest(std::string_view typed, const std::vector<std::string_view>& known) {
  constexpr std::size_t kLongest = 64;
  if (typed.empty() || typed.size() > kLongest) return std::nullopt;
  std::optional<std::string_view> best;
  auto fewest = std::max<std::size_t>(1, typed.size() / 3) + 1;
  for (const auto word : known) {
    if (const auto distance = slips(typed, word); distance < fewest) {
      fewest = distance;
      best = word;
    }
  }
  return best;
}

}  // namespace cli
