// SPDX-License-Identifier: MPL-2.0
// Errors are worded as go-bexpr's. Its parser tries all alternatives, and reports what they expected at the
// farthest position that one of them reached. So each failed attempt here is recorded too.
#include <algorithm>
#include <set>

#include "core/base/json_text.h"
#include "core/base/limits.h"
#include "core/filter/budget.h"
#include "core/filter/expression.h"
#include "core/filter/text.h"

namespace core::filter {
namespace {

// Filters are parsed on the event loop, to refuse malformed ones early.
constexpr std::uint64_t kParsingWork = 16'000'000;

struct CharacterClass {
  std::string_view name;
  bool (*has)(char);
};
constexpr CharacterClass kSpace{R"([ \t\r\n])",
                                [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; }};
constexpr CharacterClass kDigit{"[0-9]", [](char c) { return c >= '0' && c <= '9'; }};
constexpr CharacterClass kFirstDigit{"[1-9]", [](char c) { return c >= '1' && c <= '9'; }};
constexpr CharacterClass kLetter{"[a-zA-Z]",
                                 [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }};
constexpr CharacterClass kInName{
    "[a-zA-Z0-9_/]", [](char c) { return kLetter.has(c) || kDigit.has(c) || c == '_' || c == '/'; }};

// An operand: a value, which may also be a selector.
struct Term {
  std::string value;
  std::vector<std::string> path;  // empty: not a selector
};

// Functions that return false or nothing leave the position as it was.
class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {}

  Result<Expression> whole() {
    take_all(kSpace);
    auto out = any_of();
    if (out) take_all(kSpace);
    if (error_) return *error_;
    if (out && at_ == text_.size()) return std::move(*out);
    if (out) miss({.text = "EOF", .literal = false});
    return Error{Errc::invalid, place(farthest_) + "no match found, expected: " + expected() +
                                    "; the filter has a syntax error at this line and column"};
  }

 private:
  struct Token {
    std::string_view text;
    bool literal = true;
  };

  // "LINE:COLUMN (OFFSET): "
  std::string place(std::size_t at) const {
    const auto before = text_.substr(0, at), line = before.substr(before.rfind('\n') + 1);
    const auto column = std::count_if(line.begin(), line.end(), [](char c) { return (c & 0xc0) != 0x80; });
    return std::to_string(1 + std::count(before.begin(), before.end(), '\n')) + ":" +
           std::to_string(1 + column) + " (" + std::to_string(at) + "): ";
  }
  std::string expected() const {
    std::set<std::string> sorted;
    for (const auto& [text, literal] : missed_)
      sorted.insert(literal ? json::quoted(text) : std::string(text));
    std::vector<std::string> all(sorted.begin(), sorted.end());
    std::stable_partition(all.begin(), all.end(), [](const std::string& one) { return one != "EOF"; });
    std::string out;
    for (std::size_t i = 0; i < all.size(); ++i)
      out += (i == 0 ? "" : i + 1 == all.size() ? " or " : ", ") + all[i];
    return out;
  }
  bool miss(Token token) {
    if (at_ > farthest_) farthest_ = at_, missed_.clear();
    if (at_ == farthest_) missed_.push_back(token);
    return false;
  }
  std::nullopt_t refuse(std::string why) {
    if (!error_) error_ = Error{Errc::invalid, std::move(why)};
    return std::nullopt;
  }
  std::nullopt_t refuse(std::size_t at, std::string_view rule, std::string_view why) {
    if (error_) return std::nullopt;  // place() reads the whole text
    return refuse(place(at) + "rule " + quoted(rule) + ": " + std::string(why));
  }
  std::nullopt_t back_to(std::size_t at) { return at_ = at, std::nullopt; }

  bool take(std::string_view token) {
    if (!text_.substr(at_).starts_with(token)) return miss({.text = token});
    return at_ += token.size(), true;
  }
  bool take(const CharacterClass& wanted) {
    if (at_ == text_.size() || !wanted.has(text_[at_])) return miss({.text = wanted.name, .literal = false});
    return ++at_, true;
  }
  bool take_all(const CharacterClass& wanted) {
    const auto before = at_;
    while (take(wanted)) {
    }
    return at_ > before;
  }
  // Takes these words, each after white space, and white space at the end if `goes_on`.
  bool take_words(std::initializer_list<std::string_view> words, bool goes_on = true) {
    const auto before = at_;
    for (const auto word : words)
      if (!take_all(kSpace) || !take(word)) return at_ = before, false;
    if (goes_on && !take_all(kSpace)) return at_ = before, false;
    return true;
  }
  bool take_sign(std::string_view sign) {
    const auto before = at_;
    take_all(kSpace);
    if (!take(sign)) return at_ = before, false;
    return take_all(kSpace), true;
  }
  std::string since(std::size_t from) const { return std::string(text_.substr(from, at_ - from)); }

  std::optional<Expression> several(Expression::Kind kind, std::string_view word,
                                    std::optional<Expression> (Parser::*part)()) {
    Expression out{.kind = kind, .parts = {}, .match = {}};
    auto end = at_;
    do {
      auto next = (this->*part)();
      if (!next) break;
      out.parts.push_back(std::move(*next));
      end = at_;
    } while (take_words({word}));
    at_ = end;
    if (out.parts.empty()) return std::nullopt;
    return out.parts.size() == 1 ? std::move(out.parts.front()) : std::move(out);
  }
  std::optional<Expression> any_of() { return several(Expression::Kind::any, "or", &Parser::all_of); }
  std::optional<Expression> all_of() { return several(Expression::Kind::all, "and", &Parser::one); }

  std::optional<Expression> one() {
    if (depth_ == limits::kFilterDepthMax)
      return refuse(at_, "grouping",
                    "Nested too deeply: the filter has too many levels of parentheses and \"not\"");
    ++depth_;
    auto out = negation();
    if (!out) out = group();
    if (!out) out = match();
    --depth_;
    return out;
  }
  std::optional<Expression> negation() {
    const auto before = at_;
    auto operand = take("not") && take_all(kSpace) ? one() : std::nullopt;
    if (!operand) return back_to(before);
    Expression out{.kind = Expression::Kind::none, .parts = {}, .match = {}};
    out.parts.push_back(std::move(*operand));
    return out;
  }
  std::optional<Expression> group() {
    const auto before = at_;
    if (!take("(")) return std::nullopt;
    take_all(kSpace);
    auto out = any_of();
    if (!out) return back_to(before);
    take_all(kSpace);
    if (take(")")) return out;
    refuse(at_, "grouping", "Unmatched parentheses: the filter needs a \")\" here");
    return back_to(before);
  }

  std::optional<Expression> match() {
    const auto before = at_;
    const auto left = term();
    auto found = left && !left->path.empty() ? after_selector(left->path) : std::nullopt;
    if (left && !found) found = after_value(left->value);
    if (!found) return back_to(before);
    if (found->op == Operator::matches && !error_ && patterns_.can_compile(*found))
      if (const auto compiled = patterns_.compile(*found); !compiled.ok()) refuse(compiled.error().detail);
    return Expression{.kind = Expression::Kind::match, .parts = {}, .match = std::move(*found)};
  }
  std::optional<Match> after_selector(const std::vector<std::string>& path) {
    const auto before = at_;
    for (const bool negated : {false, true}) {
      const auto word = [&](std::string_view one) {
        return negated ? take_words({"not", one}) : take_words({one});
      };
      Match out{.op = Operator::empty, .negated = negated, .path = path, .value = {}, .pattern = {}};
      if (take_sign(negated ? "!=" : "=="))
        out.op = Operator::equal;
      else if (word("contains"))
        out.op = Operator::in;
      else if (word("matches"))
        out.op = Operator::matches;
      else if (negated ? take_words({"is", "not", "empty"}, false) : take_words({"is", "empty"}, false))
        return out;
      else if (negated ? take_words({"is", "not", "nil"}, false) : take_words({"is", "nil"}, false))
        return out.op = Operator::nil, out;
      else
        continue;
      auto right = term();
      if (!right) return back_to(before);
      out.value = std::move(right->value);
      return out;
    }
    return std::nullopt;
  }
  std::optional<Match> after_value(const std::string& value) {
    const bool negated = take_words({"not", "in"});
    if (!negated && !take_words({"in"})) return std::nullopt;
    const auto before = at_;
    auto right = term();
    if (!right || right->path.empty())
      return refuse(before, "match",
                    "Invalid selector: in a filter, \"in\" must be followed by the name of a field");
    return Match{.op = Operator::in,
                 .negated = negated,
                 .path = std::move(right->path),
                 .value = value,
                 .pattern = {}};
  }

  std::optional<Term> term() {
    const auto before = at_;
    if (auto path = selector()) return Term{.value = joined(*path), .path = std::move(*path)};
    if (take_number()) return Term{.value = since(before), .path = {}};
    const auto text = string();
    if (!text) return std::nullopt;
    return Term{.value = *text, .path = text_[before] == '"' ? pointer(*text) : std::vector<std::string>()};
  }

  bool take_name() { return take(kLetter) && (take_all(kInName), true); }
  std::optional<std::vector<std::string>> selector() {
    const auto first = at_;
    if (!take_name()) return std::nullopt;
    std::vector<std::string> path{since(first)};
    for (;;) {
      const auto before = at_;
      if (take(".") && (take_name() || take_all(kDigit))) {
        path.push_back(since(before + 1));
        continue;
      }
      at_ = before;
      auto key = index();
      if (!key) return at_ = before, path;
      path.push_back(std::move(*key));
    }
  }
  std::optional<std::string> index() {
    if (!take("[")) return std::nullopt;
    take_all(kSpace);
    auto key = string();
    if (!key)
      return refuse(at_, "index",
                    "Invalid index: in a filter, a key in brackets must be quoted, as in Meta[\"team\"]");
    take_all(kSpace);
    if (!take("]")) return refuse(at_, "index", "Unclosed index expression: the filter needs a \"]\" here");
    return key;
  }

  bool take_number() {
    const auto before = at_;
    take("-");
    if (!take("0") && !(take(kFirstDigit) && (take_all(kDigit), true))) return at_ = before, false;
    if (const auto whole = at_; !take(".") || !take_all(kDigit)) at_ = whole;
    if (at_ < text_.size() && !kSpace.has(text_[at_]) && text_[at_] != ')')
      refuse(at_, "number",
             "Invalid number literal: in a filter, quote a value that starts with a digit and is not a "
             "decimal number");
    return true;
  }
  std::optional<std::string> string() {
    const auto from = at_;
    if (!take("`") && !take("\"")) return std::nullopt;
    const auto end = text_.find(text_[from], at_);
    if (end == std::string_view::npos)
      return refuse(text_.size(), "string",
                    "Unterminated string literal: a string in the filter has no closing quote");
    at_ = end + 1;
    auto out = unquoted(text_.substr(from + 1, end - from - 1), text_[from]);
    if (!out)
      return refuse(from, "string",
                    "invalid syntax: a string in the filter has an invalid escape; write it in backticks");
    return out;
  }

  std::string_view text_;
  std::size_t at_ = 0, depth_ = 0;
  std::size_t farthest_ = 0;
  Budget patterns_{kParsingWork};
  std::vector<Token> missed_;   // at farthest_
  std::optional<Error> error_;  // the first that a rule names; the result is refused then
};

}  // namespace

Result<Expression> parse(std::string_view text) { return Parser(text).whole(); }

}  // namespace core::filter
