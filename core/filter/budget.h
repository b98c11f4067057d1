// SPDX-License-Identifier: MPL-2.0
// Bounds the time and memory of a filter, whatever its text and the objects. Work is charged before it is
// done, at its worst case, because a search for a pattern cannot be interrupted. A unit is a nanosecond or a
// few. Private to this folder.
#pragma once

#include <cstdint>

#include "core/filter/expression.h"

namespace core::filter {

class Budget {
 public:
  explicit Budget(std::uint64_t work) : left_(work) {}

  void add(std::uint64_t work) { left_ += work; }
  // Errc::invalid, here and below: the budget is used up.
  Status charge(std::uint64_t work);
  // Sets match.pattern unless it is set. Errc::invalid also if the pattern is malformed.
  Status compile(const Match& match);
  // Whether compile() would begin; it may still take more than is left.
  bool can_compile(const Match& match) const;

 private:
  std::uint64_t left_;
};

}  // namespace core::filter
