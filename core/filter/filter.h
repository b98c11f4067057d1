// SPDX-License-Identifier: MPL-2.0
// Selects objects by an expression in the language of Nomad's `filter=` parameter (go-bexpr).
//
// All evaluations of a filter and its copies share one budget of work, so use it on one thread, for one list.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "core/filter/datum.h"

namespace core::filter {

struct Expression;
class Budget;

// About a second, on a reader thread. Each object adds enough for an ordinary filter, so that the length of a
// list alone never exceeds it.
inline constexpr std::uint64_t kListWork = 1'000'000'000;
// For the short lists that are filtered on the event loop.
inline constexpr std::uint64_t kShortListWork = 20'000'000;

class Filter {
 public:
  // Errc::invalid if the text is not a valid filter.
  static Result<Filter> parse(std::string_view text, std::uint64_t work = kListWork);

  // Errc::invalid if the object has no such member, or the member's type does not allow this comparison,
  // or the budget is used up.
  template <class T>
  Result<bool> matches(const T& object) const {
    return evaluate(see(object));
  }
  Result<bool> evaluate(const Datum& object) const;

 private:
  Filter(std::shared_ptr<const Expression> expression, std::shared_ptr<Budget> budget)
      : expression_(std::move(expression)), budget_(std::move(budget)) {}
  std::shared_ptr<const Expression> expression_;
  std::shared_ptr<Budget> budget_;  // shared with copies
};

// Those of a short list that the filter selects; all if it is empty. Errors as above.
template <class T>
Result<std::vector<T>> selected(std::string_view filter, std::vector<T> all) {
  if (filter.empty()) return all;
  TRY(const auto parsed, Filter::parse(filter, kShortListWork));
  std::vector<T> out;
  for (auto& one : all) {
    TRY(const bool wanted, parsed.matches(one));
    if (wanted) out.push_back(std::move(one));
  }
  return out;
}

}  // namespace core::filter
