// SPDX-License-Identifier: MPL-2.0
// regex_replace(), with RE2, which has the syntax and the matches of Go's regexp.
#include <re2/re2.h>

#include <charconv>

#include "core/base/limits.h"
#include "core/hcl/functions/functions.h"

namespace core::hcl {
namespace {

using Groups = std::vector<re2::StringPiece>;

bool is_word(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
}

std::string_view group(const RE2& re, const Groups& groups, std::string_view name) {
  std::size_t index = 0;
  const auto [end, code] = std::from_chars(name.data(), name.data() + name.size(), index);
  if (code != std::errc{} || end != name.data() + name.size()) {
    const auto& names = re.NamedCapturingGroups();
    const auto found = names.find(std::string(name));
    if (found == names.end()) return {};
    index = static_cast<std::size_t>(found->second);
  }
  return index < groups.size() ? std::string_view(groups[index].data(), groups[index].size())
                               : std::string_view();
}

// Appends `with`, in which $1, ${1}, $name and ${name} are replaced by what these groups matched, and $$ by a
// dollar. A name without braces is as long as possible.
void expand(std::string& out, const RE2& re, const Groups& groups, std::string_view with) {
  while (!with.empty()) {
    const auto dollar = std::min(with.find('$'), with.size());
    out += with.substr(0, dollar);
    with.remove_prefix(dollar);
    if (with.size() < 2) return void(out += with);
    const bool braced = with[1] == '{';
    std::size_t end = braced ? 2 : 1;
    while (end < with.size() && is_word(with[end])) ++end;
    const auto name = with.substr(braced ? 2 : 1, end - (braced ? 2 : 1));
    if (with[1] == '$' || name.empty() || (braced && !with.substr(end).starts_with('}'))) {
      out += '$';
      with.remove_prefix(with[1] == '$' ? 2 : 1);
      continue;
    }
    out += group(re, groups, name);
    with.remove_prefix(end + (braced ? 1 : 0));
  }
}

Result<Value> regex_replace(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto pattern, text_at(args, 1));
  TRY(const auto with, text_at(args, 2));
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(limits::kRegexBytesMax);
  const RE2 re(pattern, options);
  if (!re.ok()) return bad_argument("error parsing regexp: " + re.error());
  Groups groups(static_cast<std::size_t>(re.NumberOfCapturingGroups()) + 1);
  std::string out;
  std::size_t copied = 0;
  for (std::size_t at = 0; at <= text.size();) {
    if (!re.Match(text, at, text.size(), RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size())))
      break;
    const auto begin = static_cast<std::size_t>(groups[0].data() - text.data()),
               end = begin + groups[0].size();
    out.append(text, copied, begin - copied);
    // An empty match directly after the previous match does not count.
    if (end > copied || begin == 0) expand(out, re, groups, with);
    TRY(within_growth(out.size()));
    copied = end;
    at = std::max(end, at + 1);
    while (at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80) ++at;
  }
  return Value(out.append(text, std::min(copied, text.size())));
}

constexpr Function kRegexFunctions[] = {{"regex_replace", 3, 3, regex_replace}};

}  // namespace

std::span<const Function> regex_functions() { return kRegexFunctions; }

}  // namespace core::hcl
