// SPDX-License-Identifier: MPL-2.0
#include "core/base/text/shell_words.h"

#include <optional>

namespace core {

Result<std::vector<std::string>> split_shell_words(std::string_view line) {
  std::vector<std::string> words;
  std::optional<std::string> word;
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    const bool space = c == ' ' || c == '\t' || c == '\n';
    if (quote == 0 && space) {
      if (word) words.push_back(std::move(*word));
      word.reset();
      continue;
    }
    if (!word) word.emplace();
    if (c == '\\' && quote != '\'') {
      if (++i == line.size())
        return Error{Errc::invalid, "couldn't parse args " + std::string(line) + ": ends in a backslash"};
      *word += line[i];
    } else if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (c == quote) {
      quote = 0;
    } else {
      *word += c;
    }
  }
  if (quote != 0)
    return Error{Errc::invalid, "couldn't parse args " + std::string(line) + ": a quote is not closed"};
  if (word) words.push_back(std::move(*word));
  return words;
}

}  // namespace core
