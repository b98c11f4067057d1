// SPDX-License-Identifier: MPL-2.0
#include <optional>
#include <utility>

#include "agent/addresses/template_tree.h"
#include "core/base/text/integer.h"

namespace agent::addresses {
namespace {

using core::Errc;
using core::Error;
using core::Result;

constexpr int kDepthMax = 32;
constexpr std::string_view kBlanks = " \t\r\n";

bool in_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

// Parses the text between {{ and }}.
class ActionParser {
 public:
  ActionParser(std::string_view text, int depth) : rest_(text), depth_(depth) {}

  std::string_view word() {
    skip_blanks();
    std::size_t size = 0;
    while (size < rest_.size() && in_word(rest_[size])) ++size;
    return take(size);
  }
  bool at_end() {
    skip_blanks();
    return rest_.empty();
  }

  Result<Pipeline> pipeline() {
    if (++depth_ > kDepthMax) return core::invalid("the template is nested too deeply");
    Pipeline out;
    do {
      TRY(auto next, call());
      out.push_back(std::move(next));
    } while (accept('|'));
    --depth_;
    return out;
  }

 private:
  Result<Call> call() {
    Call out;
    skip_blanks();
    if (!rest_.empty() && in_word(rest_[0]) && (rest_[0] < '0' || rest_[0] > '9')) out.function = word();
    for (skip_blanks(); !rest_.empty() && rest_[0] != '|' && rest_[0] != ')'; skip_blanks()) {
      TRY(auto next, operand());
      out.operands.push_back(std::move(next));
    }
    if (out.function.empty() && out.operands.size() != 1)
      return core::invalid("a value or a function is missing");
    return out;
  }

  Result<Operand> operand() {
    const char first = rest_[0];
    if (first == '"' || first == '`') return text_until(first);
    if (accept('(')) {
      TRY(auto inner, pipeline());
      if (!accept(')')) return core::invalid("a closing parenthesis is missing");
      return Operand(std::move(inner));
    }
    if (first == '.') {
      take(1);
      const auto name = word_here();
      return name.empty() ? Operand(Dot{}) : Operand(Field{std::string(name)});
    }
    std::size_t size = first == '-' || first == '+' ? 1 : 0;
    while (size < rest_.size() && in_word(rest_[size])) ++size;
    const auto text = take(size);
    if (const auto number = core::parse_integer<std::int64_t>(text.starts_with('+') ? text.substr(1) : text))
      return Operand(*number);
    if (!text.empty() && text[0] >= 'A') return Operand(Pipeline{Call{std::string(text), {}}});
    return core::invalid("\"" + std::string(text.empty() ? rest_.substr(0, 1) : text) +
                         "\" is not understood");
  }

  Result<Operand> text_until(char quote) {
    std::string out;
    for (std::size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == quote) {
        take(i + 1);
        return Operand(std::move(out));
      }
      if (quote == '"' && rest_[i] == '\\' && i + 1 < rest_.size()) ++i;
      out += rest_[i];
    }
    return core::invalid("a closing quote is missing");
  }

  std::string_view word_here() {
    std::size_t size = 0;
    while (size < rest_.size() && in_word(rest_[size])) ++size;
    return take(size);
  }
  std::string_view take(std::size_t size) {
    const auto taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  bool accept(char c) {
    skip_blanks();
    if (rest_.empty() || rest_[0] != c) return false;
    take(1);
    return true;
  }
  void skip_blanks() { rest_.remove_prefix(std::min(rest_.find_first_not_of(kBlanks), rest_.size())); }

  std::string_view rest_;
  int depth_;
};

class TemplateParser {
 public:
  explicit TemplateParser(std::string_view text) : rest_(text) {}

  Result<std::vector<Part>> whole() {
    std::vector<Part> out;
    TRY(const auto end, parts(out, 0));
    if (!end.empty()) return core::invalid("{{ " + std::string(end) + " }} ends nothing");
    return out;
  }

 private:
  // Parses up to the end of the text, or to an `else` or `end`, which it returns.
  Result<std::string_view> parts(std::vector<Part>& out, int depth) {
    if (depth > kDepthMax) return core::invalid("the template is nested too deeply");
    while (!rest_.empty()) {
      add_text(out);
      if (rest_.empty()) break;
      TRY(const auto inside, action());
      if (inside.starts_with("/*")) continue;
      ActionParser parser(inside, depth);
      auto ahead = parser;
      const auto word = ahead.word();
      if (word == "end" || word == "else") {
        if (!ahead.at_end()) return core::invalid("{{ " + std::string(word) + " }} stands alone");
        return word;
      }
      Part part{.kind = Part::Kind::value, .text = {}, .pipeline = {}, .body = {}, .otherwise = {}};
      if (word == "range") part.kind = Part::Kind::range;
      if (word == "with") part.kind = Part::Kind::with;
      if (word == "if") part.kind = Part::Kind::when;
      const bool block = part.kind != Part::Kind::value;
      if (block) parser = ahead;
      TRY(part.pipeline, parser.pipeline());
      if (!parser.at_end()) return core::invalid("a parenthesis is not opened");
      if (block) TRY(bodies(part, word, depth));
      out.push_back(std::move(part));
    }
    return std::string_view();
  }

  core::Status bodies(Part& part, std::string_view word, int depth) {
    TRY(auto end, parts(part.body, depth + 1));
    if (end == "else") {
      TRY(end, parts(part.otherwise, depth + 1));
    }
    if (end != "end") return core::invalid("{{ end }} of {{ " + std::string(word) + " }} is missing");
    return core::ok_status();
  }

  void add_text(std::vector<Part>& out) {
    const auto open = std::min(rest_.find("{{"), rest_.size());
    auto text = rest_.substr(0, open);
    rest_.remove_prefix(open);
    if (std::exchange(trim_next_, false))
      text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
    if (rest_.starts_with("{{- ")) text = text.substr(0, text.find_last_not_of(kBlanks) + 1);
    if (!text.empty())
      out.push_back(
          {.kind = Part::Kind::text, .text = std::string(text), .pipeline = {}, .body = {}, .otherwise = {}});
  }

  Result<std::string_view> action() {
    const auto close = rest_.find("}}");
    if (close == rest_.npos) return core::invalid("the closing braces }} are missing");
    auto inside = rest_.substr(2, close - 2);
    rest_.remove_prefix(close + 2);
    if (inside.starts_with("- ")) inside.remove_prefix(2);
    trim_next_ = inside.ends_with(" -");
    if (trim_next_) inside.remove_suffix(2);
    return inside;
  }

  std::string_view rest_;
  bool trim_next_ = false;
};

}  // namespace

Result<std::vector<Part>> parse_template(std::string_view text) { return TemplateParser(text).whole(); }

}  // namespace agent::addresses
