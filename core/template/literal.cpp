// SPDX-License-Identifier: MPL-2.0
#include "core/template/literal.h"

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "core/base/text/integer.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

struct Digits {
  bool negative = false;
  int base = 10;
  std::string_view rest;
};
// "0x1F", "0b101", "0o17" and "017".
Digits digits_of(std::string_view text) {
  Digits out{.negative = text.starts_with('-'), .base = 10, .rest = text};
  if (out.negative || text.starts_with('+')) out.rest.remove_prefix(1);
  if (out.rest.size() < 2 || out.rest[0] != '0') return out;
  const char mark = static_cast<char>(std::tolower(out.rest[1]));
  out.base = mark == 'x' ? 16 : mark == 'b' ? 2 : 8;
  out.rest.remove_prefix(std::isdigit(static_cast<unsigned char>(mark)) != 0 ? 1 : 2);
  return out;
}

std::optional<std::int64_t> whole_number(std::string_view text) {
  const auto digits = digits_of(text);
  std::uint64_t out = 0;
  const auto [end, code] =
      std::from_chars(digits.rest.data(), digits.rest.data() + digits.rest.size(), out, digits.base);
  if (code != std::errc{} || digits.rest.empty() || end != digits.rest.data() + digits.rest.size())
    return std::nullopt;
  if (out > (std::uint64_t{1} << 63) - (digits.negative ? 0 : 1)) return std::nullopt;
  return static_cast<std::int64_t>(digits.negative ? ~out + 1 : out);
}

Result<Value> number(const Token& token) {
  auto text = token.text;
  std::erase(text, '_');
  const bool hexadecimal = digits_of(text).base == 16;
  if (text.find_first_of(hexadecimal ? ".pP" : ".eEpP") == text.npos)
    if (const auto whole = whole_number(text)) return Value(*whole);
  const auto real = parse_real(text);
  if (!real) return invalid("illegal number syntax: " + quoted_as_go(token.text));
  if (text.find_first_of(".eEpP") == text.npos)
    return invalid("integer overflow: " + quoted_as_go(token.text));
  return Value(*real);
}

}  // namespace

std::optional<double> parse_real(std::string text) {
  const auto digit = text.find_first_not_of("+-.");
  if (text.empty() || digit == text.npos || std::isspace(static_cast<unsigned char>(text.front())) != 0)
    return std::nullopt;
  char* end = nullptr;
  const double out = std::strtod(text.c_str(), &end);
  if (end != text.c_str() + text.size()) return std::nullopt;
  return out;
}

Result<Value> literal(const Token& token) {
  if (token.kind == Token::Kind::boolean) return Value(token.text == "true");
  if (token.kind == Token::Kind::number) return number(token);
  if (token.kind == Token::Kind::complex) {
    const auto real = parse_real(token.text.substr(0, token.text.size() - 1));
    if (!real) return invalid("illegal number syntax: " + quoted_as_go(token.text));
    return Value(std::complex<double>(0, *real));
  }
  auto text = unquoted(token.text);
  if (token.kind != Token::Kind::character)
    return text ? Result<Value>(Value(std::move(*text))) : invalid("invalid syntax");
  if (!text || text->empty()) return invalid("malformed character constant: " + token.text);
  return Value(static_cast<std::int64_t>(character_at(*text, 0)));
}

}  // namespace core::tmpl
