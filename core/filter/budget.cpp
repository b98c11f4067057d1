// SPDX-License-Identifier: MPL-2.0
#include "core/filter/budget.h"

#include <algorithm>

namespace core::filter {
namespace {

// Each pattern may keep an automaton of up to a megabyte, so this bounds their memory too.
constexpr std::uint64_t kPatternWork = 1'000'000;
constexpr std::uint64_t kPatternByteWork = 2'000, kInstructionWork = 500;
// A class such as \pL has hundreds of ranges, which are merged before the program's size is known.
constexpr std::uint64_t kUnicodeClassWork = 500'000;

std::uint64_t parsing_work(std::string_view pattern) {
  std::uint64_t work = kPatternWork + pattern.size() * kPatternByteWork;
  for (std::size_t i = 1; i < pattern.size(); ++i)
    if (pattern[i - 1] == '\\' && (pattern[i] == 'p' || pattern[i] == 'P')) work += kUnicodeClassWork;
  return work;
}

}  // namespace

Status Budget::charge(std::uint64_t work) {
  if (work > left_)
    return invalid("the filter exceeded its limit of work: use fewer terms or simpler regular expressions");
  left_ -= work;
  return ok_status();
}

bool Budget::can_compile(const Match& match) const { return parsing_work(match.value) <= left_; }

Status Budget::compile(const Match& match) {
  if (match.pattern) return ok_status();
  TRY(charge(parsing_work(match.value)));
  auto pattern = std::make_shared<const sched::Regex>(match.value);
  if (!pattern->valid())
    return invalid("Failed to compile regular expression " + quoted(match.value) +
                   ": error parsing regexp: " + pattern->fault());
  left_ -= std::min(left_, pattern->size() * kInstructionWork);
  match.pattern = std::move(pattern);
  return ok_status();
}

}  // namespace core::filter
