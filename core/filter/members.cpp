// SPDX-License-Identifier: MPL-2.0
#include "core/filter/members.h"

#include <algorithm>

#include "core/filter/expression.h"

namespace core::filter {
namespace {

bool stays_within(const Expression& expression, std::initializer_list<std::string_view> members) {
  if (expression.kind != Expression::Kind::match)
    return std::all_of(expression.parts.begin(), expression.parts.end(),
                       [&](const Expression& part) { return stays_within(part, members); });
  const auto& path = expression.match.path;
  return !path.empty() && std::find(members.begin(), members.end(), path.front()) != members.end();
}

}  // namespace

bool looks_only_at(std::string_view filter, std::initializer_list<std::string_view> members) {
  if (filter.empty()) return true;
  const auto expression = parse(filter);
  return expression.ok() && stays_within(*expression, members);
}

}  // namespace core::filter
