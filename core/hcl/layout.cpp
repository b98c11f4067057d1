// SPDX-License-Identifier: MPL-2.0
#include "core/hcl/layout.h"

#include <algorithm>

#include "core/hcl/parser.h"

namespace core::hcl {
namespace {

// A token or a comment.
struct Piece {
  std::string_view text;
  TokenKind kind = TokenKind::end;  // `end` for comments
  std::size_t spaces = 0;           // before it
  bool is_comment() const { return kind == TokenKind::end; }
};

// A line, in three parts: [0, assign) [assign, comment) [comment, end). The second part starts at the "=". It
// is empty if the line leaves a bracket open, because such lines are not aligned.
struct TextLine {
  std::vector<Piece> pieces;
  std::size_t assign = 0, comment = 0;
  bool has_assign() const { return assign != comment; }
  bool has_comment() const { return comment != pieces.size(); }
};

int opened_by(const Piece& piece) {
  switch (piece.kind) {
    case TokenKind::open_brace:
    case TokenKind::open_bracket:
    case TokenKind::open_paren:
      return 1;
    case TokenKind::close_brace:
    case TokenKind::close_bracket:
    case TokenKind::close_paren:
      return -1;
    default:
      return 0;
  }
}

int opened_by(const TextLine& line) {
  int out = 0;
  for (const auto& piece : line.pieces) out += opened_by(piece);
  return out;
}

// The width on a screen, where double-width characters count as one column.
std::size_t width_of(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(
      text.begin(), text.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xC0) != 0x80; }));
}
std::size_t width_of(const TextLine& line, std::size_t end) {
  std::size_t out = 0;
  for (std::size_t i = 0; i < end; ++i) out += line.pieces[i].spaces + width_of(line.pieces[i].text);
  return out;
}

// Whether the piece can end an operand, so that a '-' after it is a subtraction, and a '[' an index.
bool ends_value(const Piece& piece) {
  return piece.kind == TokenKind::identifier || piece.kind == TokenKind::number ||
         piece.kind == TokenKind::string || opened_by(piece) < 0;
}

bool apart(const Piece* before, const Piece& left, const Piece& right) {
  using enum TokenKind;
  if (left.is_comment() || right.is_comment()) return true;
  if (left.kind == dot || right.kind == dot || right.kind == comma || right.kind == ellipsis ||
      left.kind == bang)
    return false;
  if (left.kind == comma) return true;
  if (left.kind == identifier && right.kind == open_paren) return left.text == "in";
  if (right.kind == open_bracket && ends_value(left)) return left.text == "in";
  if (left.kind == minus) return before != nullptr && ends_value(*before);
  if (left.kind == open_brace || right.kind == close_brace)
    return left.kind != open_brace || right.kind != close_brace;
  return opened_by(left) <= 0 && opened_by(right) >= 0;
}

class Layout {
 public:
  explicit Layout(std::string_view text) : text_(text) { split(); }

  std::string run() {
    for (auto& line : lines_) space(line);
    indent();
    align(&TextLine::has_assign, &TextLine::assign);
    align(&TextLine::has_comment, &TextLine::comment);
    std::string out;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (i != 0) out += '\n';
      for (const auto& piece : lines_[i].pieces) out.append(piece.spaces, ' ').append(piece.text);
    }
    return out;
  }

 private:
  void split() {
    Lexer lexer(text_, Grammar::hcl2(), {0, static_cast<std::uint32_t>(text_.size())});
    std::size_t at = 0;
    lines_.emplace_back();
    for (auto token = lexer.next();; token = lexer.next()) {
      if (token.kind == TokenKind::newline) continue;
      read_between(text_.substr(at, token.range.begin - at));
      if (token.kind == TokenKind::end || token.kind == TokenKind::bad) break;
      at = token.range.end;
      lines_.back().pieces.push_back(
          {.text = text_.substr(token.range.begin, at - token.range.begin), .kind = token.kind});
    }
    for (auto& line : lines_) part(line);
  }

  // Reads the text between two tokens: blanks, line ends and comments.
  void read_between(std::string_view gap) {
    while (!gap.empty()) {
      std::size_t taken = 1;
      if (gap.front() == '\n') lines_.emplace_back();
      if (gap.front() == '#' || gap.front() == '/') {
        const bool block = gap.starts_with("/*");
        const auto end = gap.find(block ? "*/" : "\n", block ? 2 : 0);
        taken = end == gap.npos ? gap.size() : end + (block ? 2 : 0);
        const auto comment = gap.substr(0, taken);
        lines_.back().pieces.push_back({.text = comment.substr(0, comment.find_last_not_of(" \t\r") + 1)});
      }
      gap.remove_prefix(taken);
    }
  }

  static void part(TextLine& line) {
    const auto& pieces = line.pieces;
    line.comment = pieces.size() > 1 && pieces.back().is_comment() ? pieces.size() - 1 : pieces.size();
    const auto found = std::find_if(pieces.begin(), pieces.end(),
                                    [](const Piece& piece) { return piece.kind == TokenKind::assign; });
    const auto at = static_cast<std::size_t>(found - pieces.begin());
    line.assign = found != pieces.end() && at > 0 && opened_by(line) == 0 ? at : line.comment;
  }

  static void space(TextLine& line) {
    auto& pieces = line.pieces;
    for (std::size_t i = 1; i < pieces.size(); ++i)
      pieces[i].spaces = apart(i > 1 ? &pieces[i - 2] : nullptr, pieces[i - 1], pieces[i]) ? 1 : 0;
  }

  // A line that opens several brackets indents the next ones by one step only, and the line that closes them
  // goes back by one.
  void indent() {
    std::vector<int> open;
    for (auto& line : lines_) {
      if (line.pieces.empty()) continue;
      const int change = opened_by(line);
      for (int closing = -change; closing > 0 && !open.empty();) {
        const int here = std::min(closing, open.back());
        closing -= here;
        if ((open.back() -= here) == 0) open.pop_back();
      }
      line.pieces.front().spaces = 2 * open.size();
      if (change > 0) open.push_back(change);
    }
  }

  // Aligns a part (from `begin` on) over consecutive lines that have it.
  void align(bool (TextLine::*has)() const, std::size_t TextLine::*begin) {
    for (auto first = lines_.begin(); first != lines_.end();) {
      if (!((*first).*has)()) {
        ++first;
        continue;
      }
      const auto last =
          std::find_if_not(first, lines_.end(), [&](const TextLine& line) { return (line.*has)(); });
      std::size_t widest = 0;
      for (auto line = first; line != last; ++line)
        widest = std::max(widest, width_of(*line, (*line).*begin));
      for (auto line = first; line != last; ++line)
        line->pieces[(*line).*begin].spaces = widest + 1 - width_of(*line, (*line).*begin);
      first = last;
    }
  }

  std::string_view text_;
  std::vector<TextLine> lines_;
};

}  // namespace

Result<std::string> laid_out(const Source& source) {
  Diagnostics diagnostics;
  parse_body(source, Grammar::hcl2(), diagnostics);
  if (!diagnostics.ok()) return diagnostics.to_error();
  return Layout(source.text).run();
}

}  // namespace core::hcl
