// SPDX-License-Identifier: MPL-2.0
#include "cli/text/colour.h"

#include "cli/call.h"
#include "cli/text/plain_text.h"

namespace cli {
namespace {

// The parameters of ECMA-48's "select graphic rendition".
std::string_view rendition(Colour colour) {
  constexpr std::string_view kCodes[] = {"", "1", "31", "32", "33", "34", "36", "93", "1;32", "1;33"};
  return kCodes[static_cast<std::size_t>(colour)];
}

// Flags count before the environment, and "no" before "force".
bool wants_colours(const Call& call) {
  const auto is_set = [&](const char* name) { return !call.context.env(name).empty(); };
  if (call.has("no-color")) return false;
  if (call.has("force-color")) return true;
  if (is_set("NO_COLOR") || is_set("NOMAD_CLI_NO_COLOR")) return false;
  return is_set("NOMAD_CLI_FORCE_COLOR") || call.context.columns > 0;
}

}  // namespace

ColouredText& ColouredText::add(std::string text, Colour colour) {
  if (!text.empty()) pieces_.emplace_back(std::move(text), colour);
  return *this;
}

ColouredText& ColouredText::add(const ColouredText& other) {
  pieces_.insert(pieces_.end(), other.pieces_.begin(), other.pieces_.end());
  return *this;
}

ColouredText& ColouredText::trim() {
  while (!pieces_.empty() && pieces_.back().first.ends_with('\n')) {
    pieces_.back().first.pop_back();
    if (pieces_.back().first.empty()) pieces_.pop_back();
  }
  return *this;
}

std::string ColouredText::text(bool coloured) const {
  std::string out;
  for (const auto& [piece, colour] : pieces_) {
    const bool painted = coloured && colour != Colour::none;
    if (painted) out.append("\x1b[").append(rendition(colour)).append("m");
    out += plain_lines(piece);
    if (painted) out += "\x1b[0m";
  }
  return out;
}

void print_coloured(const Call& call, const ColouredText& text) {
  call.context.ui.raw(text.text(wants_colours(call)));
}

}  // namespace cli
