// SPDX-License-Identifier: MPL-2.0
#include "core/history/bisection.h"

#include <numeric>

namespace core::history {

std::vector<Step> steps_between(std::span<const HistoryEntry> history, Index good, Index bad,
                                bool versions_only) {
  std::vector<Step> out;
  std::optional<std::uint64_t> version;
  for (const auto& one : history) {
    if (one.version) version = one.version;
    if (one.index <= good || one.index > bad || (versions_only && !one.version)) continue;
    if (!out.empty() && out.back().index == one.index) out.pop_back();
    out.push_back({one.index, version});
  }
  return out;
}

Result<std::vector<Step>> bisect(std::span<const Step> steps,
                                 const std::function<Result<Verdict>(const Step&)>& judge) {
  std::vector<std::size_t> open(steps.size());  // between the last good and the first bad one, and not judged
  std::iota(open.begin(), open.end(), 0);
  std::size_t first = 0, end = steps.size();  // of the suspects
  while (!open.empty()) {
    const auto middle = open.begin() + static_cast<std::ptrdiff_t>((open.size() - 1) / 2);
    TRY(const auto verdict, judge(steps[*middle]));
    if (verdict == Verdict::good) first = *middle + 1;
    if (verdict == Verdict::bad) end = *middle + 1;
    open.erase(verdict == Verdict::good ? open.begin() : middle,
               verdict == Verdict::bad ? open.end() : middle + 1);
  }
  const auto suspects = steps.subspan(first, end - first);
  return std::vector<Step>(suspects.begin(), suspects.end());
}

}  // namespace core::history
