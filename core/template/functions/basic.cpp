// SPDX-License-Identifier: MPL-2.0
// The functions that text/template has itself.
#include <algorithm>

#include "core/base/text/utf8.h"
#include "core/template/functions/function.h"
#include "core/template/print.h"
#include "core/template/quote.h"

namespace core::tmpl {
namespace {

// The type of a value in the messages of index, slice and len.
std::string type_of(const Value& value) {
  return std::string(value.type().empty() ? type::kAny : value.type());
}
bool is_text(const Value& value) { return value.text() != nullptr; }

Result<std::size_t> position(const Value& index, std::size_t size, std::string_view verb) {
  if (!index.valid() || (index.is_nil() && index.type().empty()))
    return invalid("cannot " + std::string(verb) + " slice/array with nil");
  if (const auto* n = index.natural(); n != nullptr && *n <= size) return static_cast<std::size_t>(*n);
  if (index.whole() == nullptr && index.natural() == nullptr)
    return invalid("cannot " + std::string(verb) + " slice/array with type " + type_of(index));
  if (index.natural() != nullptr || *index.whole() < 0 || static_cast<std::uint64_t>(*index.whole()) > size)
    return invalid("index out of range: " + to_text(index));
  return static_cast<std::size_t>(*index.whole());
}

Result<Value> member(const Value& of, const Value& index) {
  if (const auto* list = of.list(); list != nullptr || is_text(of)) {
    const auto size = of.size();
    TRY(const auto at, position(index, size, "index"));
    if (at >= size)
      return invalid(list != nullptr
                         ? "reflect: slice index out of range: the list has no element at that position"
                         : "reflect: string index out of range: the string has no byte at that position");
    if (list != nullptr) return (*list)[at];
    return Value(static_cast<std::uint64_t>(static_cast<unsigned char>((*of.text())[at])), type::kUint8);
  }
  const auto* map = of.map();
  if (map == nullptr)
    return invalid("can't index item of type " + type_of(of) + ": index needs a list, a map or a string");
  const auto* name = plain_text(index);
  if (!index.valid())
    return invalid("value is nil; should be of type string: the map key given to index has no value");
  if (name == nullptr)
    return invalid("value has type " + type_of(index) +
                   "; should be string: a map key given to index must be a string");
  if (const auto found = map->find(*name); found != map->end()) return found->second;
  return missing_member(of);
}

Result<Value> index(Args args, Context&) {
  if (!args[0].valid()) return invalid("index of untyped nil: the list or map given to index has no value");
  auto out = args[0];
  for (const auto& index : args.subspan(1)) {
    if (out.is_nil()) return invalid("index of nil pointer: the list or map given to index has no value");
    TRY(out, member(out, index));
  }
  return out;
}

Result<Value> slice(Args args, Context&) {
  const auto& of = args[0];
  if (!of.valid()) return invalid("slice of untyped nil: the list or string given to slice has no value");
  if (args.size() > 4) return invalid("too many slice indexes: " + std::to_string(args.size() - 1));
  if (of.list() == nullptr && !is_text(of))
    return invalid("can't slice item of type " + type_of(of) + ": slice needs a list or a string");
  if (args.size() == 4 && is_text(of))
    return invalid("cannot 3-index slice a string: a string takes at most a start and an end");
  std::size_t range[] = {0, of.size(), of.size()};
  for (std::size_t i = 1; i < args.size(); ++i) {
    TRY(range[i - 1], position(args[i], of.size(), "slice"));
  }
  for (const std::size_t i : {0, 1})
    if (range[i] > range[i + 1])
      return invalid("invalid slice index: " + std::to_string(range[i]) + " > " +
                     std::to_string(range[i + 1]));
  if (is_text(of)) return Value(of.text()->substr(range[0], range[1] - range[0]), of.type());
  const auto begin = of.list()->begin();
  return Value(Value::List(begin + static_cast<std::ptrdiff_t>(range[0]),
                           begin + static_cast<std::ptrdiff_t>(range[1])),
               of.type());
}

Result<Value> len(Args args, Context&) {
  const auto& of = args[0];
  if (!of.valid())
    return invalid("reflect: call of reflect.Value.Type on zero Value: the argument of len has no value");
  const bool counts = of.list() != nullptr || of.map() != nullptr || is_text(of) ||
                      of.type().starts_with("[]") || of.type().starts_with("map[");
  if (of.is_nil() && !counts) return invalid("len of nil pointer: the argument of len has no value");
  if (!counts) return invalid("len of type " + type_of(of) + ": len needs a list, a map or a string");
  return Value(static_cast<std::int64_t>(of.size()));
}

Result<Value> negate(Args args, Context&) { return Value(!args[0].truth()); }
Result<Value> print_values(Args args, Context&) { return Value(print(args)); }
Result<Value> print_line_of(Args args, Context&) { return Value(print_line(args)); }
Result<Value> print_formatted(Args args, Context&) {
  TRY(auto out, print_format(text_at(args, 0), args.subspan(1)));
  return Value(std::move(out));
}
Result<Value> call_value(Args args, Context&) {
  return invalid(args[0].valid() ? "non-function of type " + type_of(args[0]) : "call of nil");
}

// ---- escaping ------------------------------------------------------------------------------------

std::string joined_text(Args args) {
  return args.size() == 1 && is_text(args[0]) ? *args[0].text() : print(args);
}

Result<Value> html(Args args, Context&) {
  std::string out;
  for (const char c : joined_text(args)) {
    if (c == '\0')
      out += utf8::kReplacement;
    else if (c == '"')
      out += "&#34;";
    else if (c == '\'')
      out += "&#39;";
    else if (c == '&')
      out += "&amp;";
    else if (c == '<')
      out += "&lt;";
    else if (c == '>')
      out += "&gt;";
    else
      out += c;
  }
  return Value(std::move(out));
}

Result<Value> js(Args args, Context&) {
  std::string out;
  char code[8];
  for (const char c : joined_text(args)) {
    if (c == '\\' || c == '\'' || c == '"') {
      out += '\\', out += c;
    } else if (c == '<' || c == '>' || c == '&' || c == '=' || (static_cast<unsigned char>(c) < 0x20)) {
      std::snprintf(code, sizeof code, "\\u%04X", static_cast<unsigned>(c));
      out += code;
    } else {
      out += c;
    }
  }
  return Value(std::move(out));
}

Result<Value> urlquery(Args args, Context&) {
  std::string out;
  char code[4];
  for (const char c : joined_text(args)) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 ||
        std::string_view("-_.~").find(c) != std::string_view::npos) {
      out += c;
    } else if (c == ' ') {
      out += '+';
    } else {
      std::snprintf(code, sizeof code, "%%%02X", static_cast<unsigned>(static_cast<unsigned char>(c)));
      out += code;
    }
  }
  return Value(std::move(out));
}

constexpr Function kBasicFunctions[] = {{"and", "a*", nullptr},
                                        {"or", "a*", nullptr},
                                        {"not", "a", negate},
                                        {"call", "aa*", call_value},
                                        {"html", "a*", html},
                                        {"js", "a*", js},
                                        {"urlquery", "a*", urlquery},
                                        {"index", "aa*", index},
                                        {"slice", "aa*", slice},
                                        {"len", "a", len},
                                        {"print", "a*", print_values},
                                        {"println", "a*", print_line_of},
                                        {"printf", "sa*", print_formatted}};

}  // namespace

std::span<const Function> basic_functions() { return kBasicFunctions; }

}  // namespace core::tmpl
