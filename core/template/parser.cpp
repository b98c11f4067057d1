// SPDX-License-Identifier: MPL-2.0
#include "core/template/parser.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/template/functions/function.h"
#include "core/template/literal.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

using Kind = Token::Kind;

class Parser {
 public:
  Parser(std::string_view text, const Settings& settings)
      : own_functions_(settings.own_functions), tokens_(tokens(text, settings.delimiters)) {
    tree_.text = text;
  }

  Result<Tree> all() && {
    while (peek().kind != Kind::end) {
      if (peek().kind == Kind::open) {
        const auto open = at_++;
        if (next_word().text == "define" && tokens_[at_ - 1].kind == Kind::keyword) {
          TRY(definition());
          continue;
        }
        at_ = open;
      }
      TRY(auto part, this->part());
      if (!part) return wrong("unexpected {{" + closing_ + "}}");
      tree_.main.push_back(std::move(*part));
    }
    return std::move(tree_);
  }

 private:
  // Errors give the line of the last token looked at.
  const Token& look(std::size_t at) {
    seen_ = std::max(seen_, std::min(at, tokens_.size() - 1));
    return tokens_[std::min(at, tokens_.size() - 1)];
  }
  const Token& peek() { return look(at_); }
  const Token& next() { return look(at_++); }
  const Token& peek_word() {
    while (peek().kind == Kind::space) ++at_;
    return peek();
  }
  const Token& next_word() {
    peek_word();
    return next();
  }

  Error wrong(const std::string& what) {
    return invalid("parse: template: :" + std::to_string(tokens_[seen_].line) + ": " + what);
  }
  Error unexpected(const Token& token, std::string_view context) {
    if (token.kind != Kind::wrong)
      return wrong("unexpected " + to_text(token) + " in " + std::string(context));
    auto what = token.text;
    if (action_line_ != 0 && action_line_ != token.line)
      what += std::string(what.ends_with(" action") ? "" : " in action") +
              " started at :" + std::to_string(action_line_);
    return wrong(what);
  }
  Status expect(Kind kind, std::string_view context) {
    const auto& token = next_word();
    if (token.kind != kind) return unexpected(token, context);
    return ok_status();
  }
  bool take_keyword(std::string_view word) {
    if (const auto& token = peek_word(); token.kind != Kind::keyword || token.text != word) return false;
    ++at_;
    return true;
  }

  Status define(const std::string& name, Parts parts) {
    const auto empty = [](const Parts& all) {
      return std::all_of(all.begin(), all.end(), [](const Part& part) {
        return part.kind == Part::Kind::text && part.text.find_first_not_of(" \t\r\n") == std::string::npos;
      });
    };
    const auto [known, is_new] = tree_.named.try_emplace(name);
    if (is_new || empty(known->second))
      known->second = std::move(parts);
    else if (!empty(parts))
      return wrong("template: multiple definition of template " + quoted_as_go(name));
    return ok_status();
  }
  Result<std::string> template_name(std::string_view context) {
    const auto token = next_word();
    if (token.kind != Kind::string && token.kind != Kind::raw_string) return unexpected(token, context);
    auto name = unquoted(token.text);
    if (!name) return wrong("invalid syntax");
    return std::move(*name);
  }
  Status definition() {
    constexpr std::string_view kContext = "define clause";
    TRY(const auto name, template_name(kContext));
    TRY(expect(Kind::close, kContext));
    return body_of(name, kContext);
  }
  // Parses a template up to its {{end}}. It cannot use the variables around it.
  Status body_of(const std::string& name, std::string_view context) {
    const auto outer = std::exchange(variables_, {"$"});
    const auto ranges = std::exchange(ranges_, 0);
    TRY(auto parts, list());
    if (closing_ != "end") return wrong("unexpected {{" + closing_ + "}} in " + std::string(context));
    variables_ = outer;
    ranges_ = ranges;
    return define(name, std::move(parts));
  }

  // Until {{end}} or {{else}}: closing_ says which.
  Result<Parts> list() {
    if (++depth_ > limits::kTemplateDepthMax)
      return wrong("the template's blocks or parentheses are nested too deeply");
    Parts out;
    while (peek_word().kind != Kind::end) {
      TRY(auto part, this->part());
      if (!part) return --depth_, out;
      out.push_back(std::move(*part));
    }
    return wrong("unexpected EOF: an if, range, with, define or block has no {{end}}");
  }

  // Nullopt at {{end}} and {{else}}.
  Result<std::optional<Part>> part() {
    const auto& token = next_word();
    if (token.kind == Kind::text)
      return std::optional(Part{.kind = Part::Kind::text, .at = token.at, .text = token.text});
    if (token.kind != Kind::open) return unexpected(token, "input");
    action_line_ = token.line;
    auto out = action();
    action_line_ = 0;
    return out;
  }

  Result<std::optional<Part>> action() {
    const auto at = peek_word().at;
    if (take_keyword("end")) {
      TRY(expect(Kind::close, "end"));
      closing_ = "end";
      return std::optional<Part>();
    }
    if (take_keyword("else")) {
      closing_ = "else";
      if (const auto& word = peek_word();
          word.kind == Kind::keyword && (word.text == "if" || word.text == "with"))
        return std::optional<Part>();
      TRY(expect(Kind::close, "else"));
      return std::optional<Part>();
    }
    if (take_keyword("if")) return control(Part::Kind::when, "if", at);
    if (take_keyword("with")) return control(Part::Kind::with, "with", at);
    if (take_keyword("range")) return control(Part::Kind::range, "range", at);
    if (take_keyword("break")) return leave(Part::Kind::leave, "{{break}}", at);
    if (take_keyword("continue")) return leave(Part::Kind::next, "{{continue}}", at);
    if (take_keyword("template")) return call(at);
    if (take_keyword("block")) return block(at);
    TRY(auto pipeline, this->pipeline("command", Kind::close));
    return std::optional(Part{.kind = Part::Kind::print, .at = at, .pipeline = std::move(pipeline)});
  }

  Result<std::optional<Part>> leave(Part::Kind kind, const std::string& name, std::size_t at) {
    TRY(expect(Kind::close, name));
    if (ranges_ == 0) return wrong(name + " outside {{range}}");
    return std::optional(Part{.kind = kind, .at = at});
  }
  Result<std::optional<Part>> call(std::size_t) {
    const auto at = peek_word().at;
    TRY(auto name, template_name("template clause"));
    Part out{.kind = Part::Kind::call, .at = at, .text = std::move(name)};
    if (peek_word().kind == Kind::close) return next(), std::optional(std::move(out));
    TRY(out.pipeline, pipeline("template clause", Kind::close));
    return std::optional(std::move(out));
  }
  Result<std::optional<Part>> block(std::size_t) {
    constexpr std::string_view kContext = "block clause";
    const auto at = peek_word().at;
    TRY(auto name, template_name(kContext));
    TRY(auto data, pipeline(kContext, Kind::close));
    TRY(body_of(name, kContext));
    return std::optional(
        Part{.kind = Part::Kind::call, .at = at, .text = std::move(name), .pipeline = std::move(data)});
  }
  Result<std::optional<Part>> control(Part::Kind kind, std::string_view context, std::size_t at) {
    const auto outer = variables_.size();
    const int in_range = kind == Part::Kind::range ? 1 : 0;
    Part out{.kind = kind, .at = at};
    TRY(out.pipeline, pipeline(context, Kind::close));
    ranges_ += in_range;
    TRY(out.body, list());
    ranges_ -= in_range;
    if (closing_ == "else") {
      // {{else if}} and {{else with}}: one {{end}} closes both.
      if (kind != Part::Kind::range && take_keyword(context)) {
        if (++depth_ > limits::kTemplateDepthMax)
          return wrong("the template's blocks or parentheses are nested too deeply");
        TRY(auto inner, control(kind, context, tokens_[at_ - 1].at));
        --depth_;
        out.otherwise.push_back(std::move(*inner));
      } else {
        TRY(out.otherwise, list());
        if (closing_ != "end") return wrong("expected end; found {{" + closing_ + "}}");
      }
    }
    variables_.resize(outer);
    return std::optional(std::move(out));
  }

  Result<Node> pipeline(std::string_view context, Kind end) {
    if (++depth_ > limits::kTemplateDepthMax)
      return wrong("the template's blocks or parentheses are nested too deeply");
    Node out{.kind = Node::Kind::pipeline, .at = peek_word().at};
    TRY(declarations(out, context));
    for (;;) {
      const auto& token = peek_word();
      if (token.kind == end) {
        next();
        if (out.parts.empty()) return wrong("missing value for " + std::string(context));
        for (std::size_t i = 1; i < out.parts.size(); ++i)
          if (const auto kind = out.parts[i].parts[0].kind;
              kind == Node::Kind::literal || kind == Node::Kind::dot || kind == Node::Kind::nil)
            return wrong("non executable command in pipeline stage " + std::to_string(i + 1));
        --depth_;
        return out;
      }
      if (!begins_operand(token)) return next(), unexpected(token, context);
      TRY(auto command, this->command());
      out.parts.push_back(std::move(command));
    }
  }
  static bool begins_operand(const Token& token) {
    return (token.kind >= Kind::boolean && token.kind <= Kind::nil) || token.kind == Kind::left;
  }
  // "$x :=", "$x =", "$i, $x :="
  Status declarations(Node& out, std::string_view context) {
    while (peek_word().kind == Kind::variable) {
      const auto begin = at_;
      const auto name = next().text;
      const auto& sign = peek_word();
      const bool comma = sign.kind == Kind::other && sign.text == ",";
      if (!comma && sign.kind != Kind::assign && sign.kind != Kind::declare) return at_ = begin, ok_status();
      next();
      out.declared.push_back(name);
      variables_.push_back(name);
      if (!comma) return out.assigns = sign.kind == Kind::assign, ok_status();
      if (context != "range" || out.declared.size() > 1)
        return wrong("too many declarations in " + std::string(context));
      if (const auto kind = peek_word().kind;
          kind != Kind::variable && kind != Kind::close && kind != Kind::right)
        return wrong("range can only initialize variables");
    }
    return ok_status();
  }

  Result<Node> command() {
    Node out{.kind = Node::Kind::command, .at = peek_word().at};
    for (;;) {
      if (begins_operand(peek_word())) {
        TRY(auto operand, this->operand());
        out.parts.push_back(std::move(operand));
      }
      const auto& token = next();
      if (token.kind == Kind::space) continue;
      if (token.kind == Kind::close || token.kind == Kind::right)
        --at_;
      else if (token.kind != Kind::pipe)
        return unexpected(token, "operand");
      if (out.parts.empty()) return wrong("empty command: a function or value is missing in the pipeline");
      return out;
    }
  }

  Result<Node> operand() {
    TRY(auto out, term());
    if (peek().kind != Kind::field) return out;
    if (out.kind == Node::Kind::literal || out.kind == Node::Kind::dot || out.kind == Node::Kind::nil)
      return wrong("unexpected . after term " + quoted_as_go(to_text(out)));
    const auto at = peek().at;
    if (out.kind != Node::Kind::field && out.kind != Node::Kind::variable) {
      Node chain{.kind = Node::Kind::chain};
      chain.parts.push_back(std::move(out));
      out = std::move(chain);
    }
    out.at = at;
    while (peek().kind == Kind::field) out.fields.push_back(next().text.substr(1));
    return out;
  }

  Result<Node> term() {
    const auto token = next();
    Node out{.at = token.at, .text = token.text};
    switch (token.kind) {
      case Kind::dot:
        return out;
      case Kind::nil:
        return out.kind = Node::Kind::nil, out;
      case Kind::field:
        return out.kind = Node::Kind::field, out.fields.push_back(token.text.substr(1)), out;
      case Kind::left:
        return pipeline("parenthesized pipeline", Kind::right);
      case Kind::word:
        if (find_function(token.text, own_functions_) == nullptr)
          return wrong("function " + quoted_as_go(token.text) + " not defined");
        return out.kind = Node::Kind::function, out;
      case Kind::variable:
        if (std::find(variables_.begin(), variables_.end(), token.text) == variables_.end())
          return wrong("undefined variable " + quoted_as_go(token.text));
        return out.kind = Node::Kind::variable, out;
      default:
        break;
    }
    out.kind = Node::Kind::literal;
    auto value = literal(token);
    if (!value.ok()) return wrong(value.error().detail);
    out.value = std::move(*value);
    return out;
  }

  std::span<const Function> own_functions_;
  std::vector<Token> tokens_;
  Tree tree_;
  std::size_t at_ = 0, seen_ = 0;
  std::vector<std::string> variables_{"$"};
  std::string closing_;
  int action_line_ = 0, ranges_ = 0;
  std::size_t depth_ = 0;
};

std::string joined(const std::vector<Node>& nodes, std::string_view between) {
  std::string out;
  for (const auto& node : nodes) {
    if (!out.empty()) out += between;
    out += node.kind == Node::Kind::pipeline ? "(" + to_text(node) + ")" : to_text(node);
  }
  return out;
}

}  // namespace

std::string to_text(const Node& node) {
  std::string out;
  switch (node.kind) {
    case Node::Kind::dot:
      return ".";
    case Node::Kind::nil:
      return "nil";
    case Node::Kind::command:
      return joined(node.parts, " ");
    case Node::Kind::pipeline:
      for (const auto& name : node.declared) out += (out.empty() ? "" : ", ") + name;
      return out + (out.empty() ? "" : " := ") + joined(node.parts, " | ");
    case Node::Kind::chain:
      out = joined(node.parts, "");
      break;
    case Node::Kind::field:
      break;
    default:
      out = node.text;
      break;
  }
  for (const auto& field : node.fields) out += "." + field;
  return out;
}

Result<Tree> parse_tree(std::string_view text, const Settings& settings) {
  return Parser(text, settings).all();
}

}  // namespace core::tmpl
