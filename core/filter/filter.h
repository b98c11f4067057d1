// SPDX-License-Identifier: MPL-2.0
// Selects objects by an expression in the language of Nomad's `filter=` parameter (go-bexpr).
#pragma once

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "core/filter/datum.h"

namespace core::filter {

struct Expression;

class Filter {
 public:
  // Errc::invalid if the text is not a valid filter.
  static Result<Filter> parse(std::string_view text);

  // Errc::invalid if the object has no such member, or the member's type does not allow this comparison.
  template <class T>
  Result<bool> matches(const T& object) const {
    return evaluate(see(object));
  }
  Result<bool> evaluate(const Datum& object) const;

 private:
  explicit Filter(std::shared_ptr<const Expression> expression) : expression_(std::move(expression)) {}
  std::shared_ptr<const Expression> expression_;
};

// Those of a short list that the filter selects; all if it is empty. Errors as above.
template <class T>
Result<std::vector<T>> selected(std::string_view filter, std::vector<T> all) {
  if (filter.empty()) return all;
  TRY(const auto parsed, Filter::parse(filter));
  std::vector<T> out;
  for (auto& one : all) {
    TRY(const bool wanted, parsed.matches(one));
    if (wanted) out.push_back(std::move(one));
  }
  return out;
}

}  // namespace core::filter
