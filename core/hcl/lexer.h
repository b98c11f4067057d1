// SPDX-License-Identifier: MPL-2.0
// Splits a source into tokens, one at a time. A string or heredoc is one token, whose interpolations are not
// read: the parser creates another lexer for its inside. A lexer only holds its position, so it can be copied
// to look ahead.
#pragma once

#include <string_view>

#include "core/hcl/token.h"

namespace core::hcl {

// The HCL2 grammar also accepts HCL1's layout (several items on a line, quoted keys, `key = {}` for a block).
// HCL1 has a separate grammar because its values differ.
struct Grammar {
  bool json = false;
  bool expressions = true;  // false: values are literals and ${...} is text, as in HCL1

  static constexpr Grammar hcl1() { return {false, false}; }
  static constexpr Grammar hcl2() { return {false, true}; }
  static constexpr Grammar json_templates() { return {true, true}; }
  static constexpr Grammar json_literal() { return {true, false}; }
};

class Lexer {
 public:
  // Reads the window of `text`. REQUIRES: the text outlives the lexer, and its size fits 32 bits.
  Lexer(std::string_view text, Grammar grammar, Range window);

  Token next();
  // Why the last token is `bad`.
  std::string_view problem() const { return problem_; }

 private:
  char at(std::uint32_t offset) const { return offset < end_ ? text_[offset] : '\0'; }
  bool skip_blanks();
  bool skip_comment();
  Token token(TokenKind kind, std::uint32_t end);
  Token bad(std::uint32_t end, std::string_view problem);
  Token identifier();
  Token number();
  Token string();
  Token heredoc();
  Token punctuation();
  bool is_identifier_part(char c) const;

  std::string_view text_;
  Grammar grammar_;
  std::uint32_t at_;
  std::uint32_t end_;
  std::string_view problem_;
};

}  // namespace core::hcl
