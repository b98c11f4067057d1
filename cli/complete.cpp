// SPDX-License-Identifier: MPL-2.0
#include "cli/complete.h"

#include <set>

#include "cli/api.h"
#include "cli/command.h"

namespace cli {
namespace {

// Returns at least one word: the last one is being typed, and may be empty.
std::vector<std::string> words_of(std::string_view line) {
  std::vector<std::string> words{""};
  for (const char c : line) {
    if (c != ' ' && c != '\t')
      words.back() += c;
    else if (!words.back().empty())
      words.emplace_back();
  }
  return words;
}

std::vector<std::string> flags_of(const Spec& spec) {
  std::vector<std::string> out{"-help"};
  const auto add = [&](const std::vector<Flag>& flags) {
    for (const auto& flag : flags)
      if (flag.unused.empty()) out.push_back("-" + std::string(flag.name) + (flag.value.empty() ? "" : "="));
  };
  add(spec.flags);
  if (spec.asks != Asks::no_agent) add(Api::flags());
  return out;
}

}  // namespace

std::vector<std::string> complete(std::string_view line) {
  auto words = words_of(line);
  const auto last = words.back();
  words.pop_back();
  if (!words.empty()) words.erase(words.begin());  // the program's name
  if (!words.empty() && words.front() == "help") words.erase(words.begin());
  std::string before;
  for (const auto& word : words)
    if (!word.starts_with('-')) before += word + " ";
  std::set<std::string> found;
  for (const auto& spelling : spellings()) {
    const auto name = std::string(spelling.name) + " ";
    if (last.starts_with('-')) {
      if (!before.starts_with(name)) continue;
      for (const auto& flag : flags_of(spelling.command->spec))
        if (flag.starts_with(last)) found.insert(flag);
    } else if (name.starts_with(before) && name.size() > before.size()) {
      const auto next = name.substr(before.size(), name.find(' ', before.size()) - before.size());
      if (next.starts_with(last)) found.insert(next);
    }
  }
  return {found.begin(), found.end()};
}

}  // namespace cli
