// SPDX-License-Identifier: MPL-2.0
// Renders a template. Values are evaluated in the same order as in Go's text/template, because an error
// names the part that was evaluated last.
#include <algorithm>

#include "core/base/limits.h"
#include "core/template/functions/function.h"
#include "core/template/parser.h"
#include "core/template/print.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

std::string_view type_wanted(char want) {
  switch (want) {
    case 's':
      return type::kText;
    case 'i':
      return type::kInt;
    case 'S':
      return type::kTexts;
    case 'L':
      return type::kAnys;
    case 'M':
      return type::kAnyMap;
    case 'P':
      return type::kPairs;
    default:
      return type::kAny;
  }
}

bool fits(const Value& value, char want) {
  if (want == 's')
    return value.type() == type::kText || (value.record() != nullptr && plain_text(value) != nullptr);
  if (want == 'i') return value.whole() != nullptr;
  if (want == 'S') return value.type() == type::kTexts || value.type() == type::kTags;
  return value.type() == type_wanted(want);
}

class Run final : public Context {
 public:
  Run(const Tree& tree, const Settings& settings, const Known& known, const Outside& outside)
      : Context(known, outside), tree_(tree), settings_(settings) {}

  Status all(const Value& data) {
    variables_ = {{"$", data}};
    return walk(tree_.main, data);
  }
  std::string out;

 private:
  enum class Flow { on, leave, next };
  struct Depth {
    explicit Depth(Run& run) : run(run) { ++run.depth_; }
    ~Depth() { --run.depth_; }
    Run& run;
  };
  struct Scope {  // forgets the variables that were declared in it
    explicit Scope(Run& run) : run(run), variables(run.variables_.size()) {}
    ~Scope() {
      if (run.variables_.size() > variables) run.variables_.resize(variables);
    }
    Run& run;
    std::size_t variables;
  };

  // ---- errors --------------------------------------------------------------------------------------

  void look(const Node& node) { node_ = &node, part_ = nullptr; }
  void look(const Part& part) { node_ = nullptr, part_ = &part; }
  Error wrong(const std::string& what) const {
    const auto at = node_ != nullptr ? node_->at : part_->at;
    const auto before = std::string_view(tree_.text).substr(0, at);
    const auto line = 1 + std::count(before.begin(), before.end(), '\n');
    const auto column = at - (before.rfind('\n') + 1);
    return invalid("execute: template: :" + std::to_string(line) + ":" + std::to_string(column) +
                   ": executing " + quoted_as_go(name_) + " at <" +
                   (node_ != nullptr ? to_text(*node_) : text_of(*part_)) + ">: " + what);
  }
  static std::string text_of(const Part& part) {
    const auto data = part.pipeline ? to_text(*part.pipeline) : "";
    if (part.kind == Part::Kind::call)
      return "{{template " + quoted_as_go(part.text) + (data.empty() ? "" : " ") + data + "}}";
    return "{{" + data + "}}";
  }
  Status step() {
    if (depth_ > limits::kTemplateRunDepthMax) return wrong("templates and blocks are nested too deeply");
    if (auto charged = charge(limits::kTemplateStepWork); !charged.ok()) return wrong(charged.error().detail);
    return ok_status();
  }

  // ---- parts ---------------------------------------------------------------------------------------

  Status walk(const Parts& parts, const Value& dot) {
    const Depth depth(*this);
    const Scope scope(*this);
    for (const auto& part : parts) {
      TRY(walk(part, dot));
      if (flow_ != Flow::on) break;
    }
    return ok_status();
  }

  Status walk(const Part& part, const Value& dot) {
    look(part);
    TRY(step());
    switch (part.kind) {
      case Part::Kind::text:
        return write(part.text);
      case Part::Kind::leave:
        return flow_ = Flow::leave, ok_status();
      case Part::Kind::next:
        return flow_ = Flow::next, ok_status();
      case Part::Kind::call:
        return call(part, dot);
      case Part::Kind::range:
        return range(part, dot);
      case Part::Kind::print: {
        TRY(const auto value, pipeline(*part.pipeline, dot));
        if (!part.pipeline->declared.empty()) return ok_status();
        look(part);
        return write(value.valid() ? to_text(value) : "<no value>");
      }
      case Part::Kind::when:
      case Part::Kind::with:
        break;
    }
    const Scope scope(*this);
    TRY(const auto value, pipeline(*part.pipeline, dot));
    if (!value.truth()) return walk(part.otherwise, dot);
    return walk(part.body, part.kind == Part::Kind::with ? value : dot);
  }

  Status write(std::string_view text) {
    if (out.size() + text.size() > limits::kTemplateBytesMax)
      return wrong("the text is larger than " + std::to_string(limits::kTemplateBytesMax) + " bytes");
    out += text;
    return charge(text.size()).ok() ? ok_status() : Status(wrong("the template exceeds its work limit"));
  }

  Status range(const Part& part, const Value& dot) {
    const Scope scope(*this);
    TRY(const auto over, pipeline(*part.pipeline, dot));
    bool any = false;
    const auto each = [&](const Value& index, const Value& item) -> Status {
      any = true;
      TRY(step());
      const auto& names = part.pipeline->declared;
      const auto outer = variables_.size();
      if (!names.empty()) TRY(assign(names.back(), item));
      if (names.size() > 1) TRY(assign(names.front(), index));
      TRY(walk(part.body, item));
      variables_.resize(outer);
      if (flow_ == Flow::next) flow_ = Flow::on;
      return ok_status();
    };
    if (const auto* list = over.list()) {
      for (std::size_t i = 0; i < list->size() && flow_ == Flow::on; ++i)
        TRY(each(Value(static_cast<std::int64_t>(i)), (*list)[i]));
    } else if (const auto* map = over.map()) {
      for (auto it = map->begin(); it != map->end() && flow_ == Flow::on; ++it)
        TRY(each(Value(it->first), it->second));
    } else if (const auto* count = over.counter()) {
      for (auto i = count->first; i < count->end && flow_ == Flow::on; ++i)
        TRY(each(Value(i - count->first), Value(i, type::kInt64)));
    } else if (const auto* times = over.whole()) {
      if (part.pipeline->declared.size() > 1)
        return wrong("can't use " + to_text(over) + " to iterate over more than one variable");
      for (std::int64_t i = 0; i < *times && flow_ == Flow::on; ++i)
        TRY(each(Value(i), Value(i, over.type())));
    } else if (!over.is_nil()) {
      return wrong("range can't iterate over " +
                   (has_secrets() ? "a value of type " + std::string(over.type()) : to_text(over)));
    }
    flow_ = Flow::on;
    return any ? ok_status() : walk(part.otherwise, dot);
  }

  // {{template "name" data}}
  Status call(const Part& part, const Value& dot) {
    const auto found = tree_.named.find(part.text);
    if (found == tree_.named.end()) return wrong("template " + quoted_as_go(part.text) + " not defined");
    Value data;
    if (part.pipeline) {
      TRY(data, pipeline(*part.pipeline, dot));
    }
    return walk_named(found->first, found->second, data);
  }
  Status walk_named(const std::string& name, const Parts& parts, const Value& data) {
    const auto outer = std::exchange(variables_, {{"$", data}});
    const auto outer_name = std::exchange(name_, name);
    TRY(walk(parts, data));
    variables_ = outer;
    name_ = outer_name;
    return ok_status();
  }
  Result<std::string> render(const std::string& name, const Value& data) override {
    const auto found = tree_.named.find(name);
    if (found == tree_.named.end())
      return invalid("template: no template " + quoted_as_go(name) + " associated with template \"\"");
    const auto* const node = node_;
    const auto outer = std::exchange(out, {});
    TRY(walk_named(found->first, found->second, data));
    look(*node);
    return std::exchange(out, outer);
  }

  // ---- values --------------------------------------------------------------------------------------

  Status assign(const std::string& name, const Value& value) {
    const auto found = std::find_if(variables_.rbegin(), variables_.rend(),
                                    [&](const auto& one) { return one.first == name; });
    if (found == variables_.rend()) return wrong("undefined variable: " + name);
    found->second = value;
    return ok_status();
  }

  Result<Value> pipeline(const Node& node, const Value& dot) {
    const Depth depth(*this);
    look(node);
    TRY(step());
    std::optional<Value> value;
    for (const auto& command : node.parts) {
      TRY(value, this->command(command, dot, value ? &*value : nullptr));
      value = value->bare();
    }
    for (const auto& name : node.declared) {
      if (node.assigns)
        TRY(assign(name, *value));
      else
        variables_.emplace_back(name, *value);
    }
    return std::move(*value);
  }

  // `last`: the value of the previous command in the pipeline, which is one more argument.
  Result<Value> command(const Node& node, const Value& dot, const Value* last) {
    const auto& first = node.parts[0];
    const auto words = std::span(node.parts);
    switch (first.kind) {
      case Node::Kind::function:
        return call(first, node, words.subspan(1), dot, last);
      case Node::Kind::field:
      case Node::Kind::chain:
      case Node::Kind::variable:
        return fields(first, words.subspan(1), dot, last);
      default:
        break;
    }
    if (first.kind != Node::Kind::pipeline) look(first);
    if (words.size() > 1 || last != nullptr)
      return wrong("can't give argument to non-function " + to_text(first));
    if (first.kind == Node::Kind::pipeline) return pipeline(first, dot);
    if (first.kind == Node::Kind::nil)
      return wrong("nil is not a command: nil can be used only as an argument");
    return first.kind == Node::Kind::dot ? dot : first.value;
  }

  // ".A.B", "$x.A.B" and "(...).A.B": the last may be a method with arguments.
  Result<Value> fields(const Node& node, std::span<const Node> args, const Value& dot, const Value* last) {
    look(node);
    auto value = dot;
    if (node.kind == Node::Kind::variable) {
      const auto found = std::find_if(variables_.rbegin(), variables_.rend(),
                                      [&](const auto& one) { return one.first == node.text; });
      if (found == variables_.rend()) return wrong("undefined variable: " + node.text);
      value = found->second;
      if (node.fields.empty() && (!args.empty() || last != nullptr))
        return wrong("can't give argument to non-function " + to_text(node));
    } else if (node.kind == Node::Kind::chain) {
      TRY(value, argument(node.parts[0], dot, 'a'));
    }
    for (std::size_t i = 0; i < node.fields.size(); ++i) {
      const bool is_last = i + 1 == node.fields.size();
      TRY(value, field(value, node.fields[i], node, is_last ? args : std::span<const Node>(), dot,
                       is_last ? last : nullptr));
    }
    return value;
  }

  Result<Value> field(const Value& of, const std::string& name, const Node& node, std::span<const Node> args,
                      const Value& dot, const Value* last) {
    if (!of.valid()) {
      if (settings_.error_on_missing_key)
        return wrong("nil data; no entry for key " + quoted_as_go(name) +
                     ": the value before the key is missing");
      return Value();
    }
    const auto shown = [&] { return std::string(of.is_held() ? type::kAny : of.type()); };
    if (of.is_nil() && of.type().empty())
      return wrong("nil pointer evaluating " + shown() + "." + name +
                   ": the value before the field is missing");
    if (const auto* method = of.is_nil() ? nullptr : find_method(of.type(), name))
      return call(*method, node, node, args, dot, last, &of);
    const bool has_args = !args.empty() || last != nullptr;
    if (const auto* record = of.record()) {
      if (const auto* found = record->find(name)) {
        if (has_args) return wrong(name + " has arguments but cannot be invoked as function");
        return *found;
      }
    } else if (const auto* map = of.map()) {
      if (has_args) return wrong(name + " is not a method but has arguments");
      if (const auto found = map->find(name); found != map->end()) return found->second;
      if (settings_.error_on_missing_key) return wrong("map has no entry for key " + quoted_as_go(name));
      return missing_member(of);
    } else if (of.is_nil()) {
      return wrong("nil pointer evaluating " + shown() + "." + name +
                   ": the value before the field is missing");
    }
    return wrong("can't evaluate field " + name + " in type " + shown());
  }

  Result<Value> argument(const Node& node, const Value& dot, char want) {
    look(node);
    const auto checked = [&](Result<Value> value) {
      return value.ok() ? this->checked(std::move(*value), want) : value;
    };
    switch (node.kind) {
      case Node::Kind::dot:
        return checked(dot);
      case Node::Kind::field:
      case Node::Kind::chain:
      case Node::Kind::variable:
        return checked(fields(node, {}, dot, nullptr));
      case Node::Kind::pipeline:
        return checked(pipeline(node, dot));
      case Node::Kind::function:
        return checked(call(node, node, {}, dot, nullptr));
      case Node::Kind::nil:
        if (want == 's' || want == 'i')
          return wrong("cannot assign nil to " + std::string(type_wanted(want)));
        return Value();
      default:
        break;
    }
    if (want == 'a') return node.value;
    if (want == 's' && node.value.text() == nullptr) return wrong("expected string; found " + to_text(node));
    if (want == 'i' && node.value.whole() == nullptr)
      return wrong("expected integer; found " + to_text(node));
    if (want != 's' && want != 'i')
      return wrong("can't handle " + to_text(node) + " for arg of type " + std::string(type_wanted(want)));
    return node.value;
  }

  Result<Value> checked(Value value, char want) {
    if (want == 'a') return value;
    if (!value.valid() && want != 's' && want != 'i') return Value::nil(type_wanted(want));
    if (!value.valid())
      return wrong("invalid value; expected " + std::string(type_wanted(want)) +
                   ": the argument has no value");
    if (!fits(value, want))
      return wrong("wrong type for value; expected " + std::string(type_wanted(want)) + "; got " +
                   std::string(value.type().empty() ? type::kAny : value.type()));
    return value.bare();
  }

  // ---- calls ---------------------------------------------------------------------------------------

  // `whole` is the part that an error names: the command, or only the function if the call is an argument
  // itself.
  Result<Value> call(const Node& node, const Node& whole, std::span<const Node> args, const Value& dot,
                     const Value* last) {
    look(node);
    if (node.text == "and" || node.text == "or") return choose(node, args, dot, last);
    return call(*find_function(node.text, settings_.own_functions), node, whole, args, dot, last, nullptr);
  }

  Result<Value> call(const Function& function, const Node&, const Node& whole, std::span<const Node> args,
                     const Value& dot, const Value* last, const Value* self) {
    const auto name = std::string(function.name);
    const auto given = args.size() + (last != nullptr ? 1 : 0);
    if (given < function.fixed() || (given > function.fixed() && !function.open()))
      return wrong("wrong number of args for " + name + ": want " + (function.open() ? "at least " : "") +
                   std::to_string(function.fixed()) + " got " +
                   std::to_string(function.open() ? args.size() : given));
    std::vector<Value> values;
    values.reserve(given + 1);
    if (self != nullptr) values.push_back(*self);
    std::size_t size = 0;
    for (std::size_t i = 0; i < args.size(); ++i) {
      TRY(auto value, argument(args[i], dot, function.want(i)));
      size += value.size();
      values.push_back(std::move(value));
    }
    if (last != nullptr) {
      TRY(auto value, checked(*last, function.want(args.size())));
      size += value.size();
      values.push_back(std::move(value));
    }
    TRY(step());
    const bool computed = self != nullptr || last != nullptr ||
                          std::any_of(args.begin(), args.end(),
                                      [](const Node& arg) { return arg.kind != Node::Kind::literal; });
    auto result = charge(size).ok() ? invoke(function, values, computed)
                                    : Result<Value>(invalid("the template exceeds its work limit"));
    if (result.ok() && result->weight() > limits::kTemplateBytesMax)
      result = invalid("the result is too large");
    if (result.ok() && result->depth() > limits::kTemplateDepthMax)
      result = invalid("the result is nested too deeply");
    if (result.ok()) return result;
    if (is_nested(function, result.error())) return result;
    look(whole);
    return wrong("error calling " + name + ": " + result.error().detail);
  }

  // Functions quote their arguments in errors. `computed`: not all of them stand in the template's text.
  Result<Value> invoke(const Function& function, Args values, bool computed) {
    if (settings_.denied.contains(function.name))
      return invalid("function is disabled: the client's template.function_denylist forbids it");
    auto result = function.call(values, *this);
    if (result.ok() || !computed || !has_secrets() || is_nested(function, result.error())) return result;
    return invalid("the reason is not shown, because it may quote a secret");
  }
  // An error in a template that the function rendered: it has its position already.
  static bool is_nested(const Function& function, const Error& error) {
    return function.name == "executeTemplate" && error.detail.starts_with("execute: ");
  }

  // `and` and `or` evaluate only as many arguments as they need.
  Result<Value> choose(const Node& node, std::span<const Node> args, const Value& dot, const Value* last) {
    if (args.empty() && last == nullptr)
      return wrong("wrong number of args for " + node.text + ": want at least 1 got 0");
    Value value;
    for (const auto& arg : args) {
      TRY(value, argument(arg, dot, 'a'));
      if (value.truth() == (node.text == "or")) return value;
    }
    return last != nullptr ? *last : value;
  }

  const Tree& tree_;
  const Settings& settings_;
  std::string name_;
  const Node* node_ = nullptr;
  const Part* part_ = nullptr;
  std::vector<std::pair<std::string, Value>> variables_;
  Flow flow_ = Flow::on;
  std::size_t depth_ = 0;
};

void collect(const Node& node, std::set<std::string>& out) {
  if (node.kind == Node::Kind::function) out.insert(node.text);
  for (const auto& part : node.parts) collect(part, out);
}
void collect(const Parts& parts, std::set<std::string>& out) {
  for (const auto& part : parts) {
    if (part.pipeline) collect(*part.pipeline, out);
    collect(part.body, out);
    collect(part.otherwise, out);
  }
}

}  // namespace

Result<Template> Template::parse(std::string_view text, Settings settings) {
  if (text.size() > limits::kTemplateBytesMax)
    return Error{Errc::too_large,
                 "the template is larger than " + std::to_string(limits::kTemplateBytesMax) + " bytes"};
  const Delimiters usual;
  if (settings.delimiters.left.empty()) settings.delimiters.left = usual.left;
  if (settings.delimiters.right.empty()) settings.delimiters.right = usual.right;
  TRY(auto tree, parse_tree(text, settings));
  return Template(std::move(tree), std::move(settings));
}

Result<Rendering> Template::render(const Known& known, const Outside& outside, const Value& data) const {
  Run run(tree_, settings_, known, outside);
  TRY(run.all(data));
  return Rendering{std::move(run.out), std::move(run.needs), std::move(run.missing)};
}

std::set<std::string> Template::functions() const {
  std::set<std::string> out;
  collect(tree_.main, out);
  for (const auto& [_, parts] : tree_.named) collect(parts, out);
  return out;
}

}  // namespace core::tmpl
