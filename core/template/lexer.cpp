// SPDX-License-Identifier: MPL-2.0
#include "core/template/lexer.h"

#include <algorithm>
#include <cstdio>

#include "core/base/text/utf8.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

using Kind = Token::Kind;

constexpr std::string_view kBlank = " \t\r\n";
constexpr std::string_view kKeywords[] = {"block", "break", "continue", "define",   "else",
                                          "end",   "if",    "range",    "template", "with"};

bool is_blank(char c) { return kBlank.find(c) != kBlank.npos; }
// Accepts letters of other alphabets, too.
bool is_letter_or_digit(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' ||
         static_cast<unsigned char>(c) >= 0x80;
}

class Lexer {
 public:
  Lexer(std::string_view text, const Delimiters& delimiters)
      : text_(text), left_(delimiters.left), right_(delimiters.right) {}

  std::vector<Token> all() && {
    while (text_between() && action()) {
    }
    return std::move(out_);
  }

 private:
  char peek(std::size_t ahead = 0) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  std::string_view rest() const { return text_.substr(at_); }

  void add(Kind kind, std::size_t begin) {
    out_.push_back({kind, begin, std::string(text_.substr(begin, at_ - begin)), line_at(begin)});
  }
  bool wrong(std::string what) {
    out_.push_back({Kind::wrong, at_, std::move(what), line_at(begin_)});
    return false;
  }
  // Offsets must not decrease, so that each line is counted once.
  int line_at(std::size_t offset) {
    line_ += static_cast<int>(std::count(text_.begin() + static_cast<std::ptrdiff_t>(counted_),
                                         text_.begin() + static_cast<std::ptrdiff_t>(offset), '\n'));
    counted_ = offset;
    return line_;
  }

  // Takes the text up to the next action. False at the end of the template.
  bool text_between() {
    begin_ = at_;
    const auto open = text_.find(left_, at_);
    auto end = std::min(open, text_.size());
    if (open != text_.npos && trims_before(open + left_.size()))
      while (end > at_ && is_blank(text_[end - 1])) --end;
    if (end > at_) {
      at_ = end;
      add(Kind::text, begin_);
    }
    if (open != text_.npos) return at_ = open, true;
    begin_ = at_ = text_.size();
    add(Kind::end, at_);
    return false;
  }
  bool trims_before(std::size_t at) const {
    return at + 1 < text_.size() && text_[at] == '-' && is_blank(text_[at + 1]);
  }

  // Takes one action. False if it is wrong.
  bool action() {
    begin_ = at_;
    at_ += left_.size();
    const std::size_t marker = trims_before(at_) ? 2 : 0;
    if (text_.substr(at_ + marker).starts_with("/*")) return comment(at_ + marker);
    add(Kind::open, begin_);
    at_ += marker;
    parentheses_ = 0;
    while (!closes()) {
      begin_ = at_;
      if (!word()) return false;
    }
    if (parentheses_ > 0) return begin_ = at_, wrong("unclosed left paren: a ( has no closing )");
    close(true);
    return true;
  }
  bool closes_trimming() const {
    return is_blank(peek()) && peek(1) == '-' &&
           text_.substr(std::min(at_ + 2, text_.size())).starts_with(right_);
  }
  bool closes() const { return at_ < text_.size() && (closes_trimming() || rest().starts_with(right_)); }
  void close(bool tell) {
    const bool trims = closes_trimming();
    at_ += trims ? 2 : 0;
    begin_ = at_;
    at_ += right_.size();
    if (tell) add(Kind::close, begin_);
    if (trims) at_ = std::min(text_.find_first_not_of(kBlank, at_), text_.size());
  }
  bool comment(std::size_t from) {
    const auto end = text_.find("*/", from);
    if (end == text_.npos) return wrong("unclosed comment");
    at_ = end + 2;
    if (!closes()) return wrong("comment ends before closing delimiter");
    close(false);
    return true;
  }

  bool word() {
    const char c = peek();
    if (at_ >= text_.size()) return wrong("unclosed action: a {{ has no closing }}");
    if (is_blank(c)) return spaces();
    ++at_;
    switch (c) {
      case '=':
        return add(Kind::assign, begin_), true;
      case '|':
        return add(Kind::pipe, begin_), true;
      case '(':
        return ++parentheses_, add(Kind::left, begin_), true;
      case ')':
        return --parentheses_ < 0 ? wrong("unexpected right paren") : (add(Kind::right, begin_), true);
      case ':':
        if (peek() != '=') return wrong("expected :=: a colon is allowed only in a variable declaration");
        return ++at_, add(Kind::declare, begin_), true;
      case '"':
        return quote('"', Kind::string, "unterminated quoted string");
      case '\'':
        return quote('\'', Kind::character, "unterminated character constant");
      case '`':
        at_ = text_.find('`', at_);
        if (at_ == text_.npos) return at_ = text_.size(), wrong("unterminated raw quoted string");
        return ++at_, add(Kind::raw_string, begin_), true;
      case '$':
        return name(Kind::variable);
      case '.':
        if (std::isdigit(static_cast<unsigned char>(peek())) == 0) return name(Kind::field);
        break;
      default:
        break;
    }
    if (c == '.' || c == '+' || c == '-' || std::isdigit(static_cast<unsigned char>(c)) != 0)
      return --at_, number();
    if (is_letter_or_digit(c)) return identifier();
    if (std::isprint(static_cast<unsigned char>(c)) != 0) return add(Kind::other, begin_), true;
    return --at_, wrong("unrecognized character in action: " + character_name());
  }
  bool spaces() {
    // A space that belongs to a closing " -" is left for it.
    while (is_blank(peek()) && !closes_trimming()) ++at_;
    if (at_ > begin_) add(Kind::space, begin_);
    return true;
  }
  bool quote(char mark, Kind kind, std::string_view unclosed) {
    for (; peek() != mark; ++at_) {
      if (peek() == '\\') ++at_;
      if (at_ >= text_.size() || peek() == '\n') return wrong(std::string(unclosed));
    }
    ++at_;
    add(kind, begin_);
    return true;
  }
  // "$x", ".Field", or only "$" and ".".
  bool name(Kind kind) {
    if (ended()) return add(kind == Kind::field ? Kind::dot : kind, begin_), true;
    while (is_letter_or_digit(peek())) ++at_;
    if (!ended()) return wrong("bad character " + character_name());
    return add(kind, begin_), true;
  }
  bool identifier() {
    while (is_letter_or_digit(peek())) ++at_;
    if (!ended()) return wrong("bad character " + character_name());
    const auto word = text_.substr(begin_, at_ - begin_);
    const bool keyword = std::find(std::begin(kKeywords), std::end(kKeywords), word) != std::end(kKeywords);
    add(keyword                             ? Kind::keyword
        : word == "true" || word == "false" ? Kind::boolean
        : word == "nil"                     ? Kind::nil
                                            : Kind::word,
        begin_);
    return true;
  }
  bool ended() const {
    return at_ >= text_.size() || is_blank(peek()) ||
           std::string_view(".,|:()").find(peek()) != std::string_view::npos || peek() == right_[0];
  }

  bool number() {
    if (peek() == '+' || peek() == '-') ++at_;
    const auto digits = [&](std::string_view allowed) {
      while (at_ < text_.size() && allowed.find(peek()) != allowed.npos) ++at_;
    };
    std::string_view allowed = "0123456789_";
    if (peek() == '0' && std::string_view("xXoObB").find(peek(1)) != std::string_view::npos &&
        peek(1) != '\0') {
      allowed = std::tolower(peek(1)) == 'x'   ? "0123456789abcdefABCDEF_"
                : std::tolower(peek(1)) == 'o' ? "01234567_"
                                               : "01_";
      at_ += 2;
    }
    digits(allowed);
    if (peek() == '.') ++at_, digits(allowed);
    if (const char exponent = allowed.size() == 11  ? 'e'
                              : allowed.size() > 11 ? 'p'
                                                    : '\0';
        exponent != '\0' && std::tolower(peek()) == exponent) {
      ++at_;
      if (peek() == '+' || peek() == '-') ++at_;
      digits("0123456789_");
    }
    const bool imaginary = peek() == 'i';
    if (imaginary) ++at_;
    if (is_letter_or_digit(peek())) {
      ++at_;
      return wrong("bad number syntax: " + quoted_as_go(text_.substr(begin_, at_ - begin_)));
    }
    return add(imaginary ? Kind::complex : Kind::number, begin_), true;
  }
  std::string character_name() const {
    const auto size = std::max<std::size_t>(utf8::character_size(text_, at_), 1);
    const auto shown = std::string(text_.substr(at_, size));
    char code[16];
    std::snprintf(code, sizeof code, "U+%04X", static_cast<unsigned>(character_at(text_, at_)));
    return at_ >= text_.size() ? "U+0000" : std::string(code) + " '" + shown + "'";
  }

  std::string_view text_, left_, right_;
  std::vector<Token> out_;
  std::size_t at_ = 0, begin_ = 0, counted_ = 0;
  int line_ = 1;
  int parentheses_ = 0;
};

}  // namespace

std::string to_text(const Token& token) {
  if (token.kind == Kind::end) return "EOF";
  if (token.kind == Kind::wrong) return token.text;
  if (token.kind == Kind::keyword) return "<" + token.text + ">";
  return token.text.size() > 10 ? quoted_as_go(token.text.substr(0, 10)) + "..." : quoted_as_go(token.text);
}

std::vector<Token> tokens(std::string_view text, const Delimiters& delimiters) {
  return Lexer(text, delimiters).all();
}

}  // namespace core::tmpl
