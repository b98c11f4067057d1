// SPDX-License-Identifier: MPL-2.0
// Text in colours. The pieces are kept apart from their colours until the text is printed, and control
// characters in them are escaped then, so the only escape sequences that reach a terminal are the colours.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace cli {

class Call;

enum class Colour { none, bold, red, green, yellow, blue, cyan, light_yellow, bold_green, bold_yellow };

class ColouredText {
 public:
  ColouredText& add(std::string text, Colour colour = Colour::none);
  ColouredText& add(const ColouredText& other);
  // Removes the line breaks at the end.
  ColouredText& trim();
  std::string text(bool coloured) const;

 private:
  std::vector<std::pair<std::string, Colour>> pieces_;
};

// Prints to stdout, without adding a line break; in colours on a terminal, unless flags or the environment
// say otherwise. REQUIRES: the command uses the API.
void print_coloured(const Call& call, const ColouredText& text);

}  // namespace cli
