// SPDX-License-Identifier: MPL-2.0
// What a filter consists of. Private to this folder.
//
//   or:       and { "or" and }            "and" binds closer than "or"; white space stands around both
//   and:      not { "and" not }
//   not:      "not" not | "(" or ")" | match
//   match:    selector ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
//           | selector "is" ["not"] ("empty" | "nil")
//           | value ["not"] "in" selector
//   selector: Name { .Name | .number | ["text"] } | "/Name/entry"
//   value:    word | number | "text" | `text`
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/sched/rules/regex.h"

namespace core::filter {

enum class Operator { equal, in, empty, nil, matches };

struct Match {
  Operator op = Operator::equal;
  bool negated = false;
  std::vector<std::string> path;  // names that lead from the object to the member
  std::string value;
  // Only for `matches`. The parser compiles the first few; the others are compiled when they are first used.
  mutable std::shared_ptr<const sched::Regex> pattern;
};

struct Expression {
  enum class Kind { match, all, any, none } kind = Kind::match;  // `none`: not the one part there is
  std::vector<Expression> parts;
  Match match;
};

// Errc::invalid in the words of go-bexpr, with the position and what was expected there.
Result<Expression> parse(std::string_view text);

}  // namespace core::filter
