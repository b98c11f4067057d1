// SPDX-License-Identifier: MPL-2.0
// yamldecode(), with libyaml, and yamlencode(). Plain scalars get their types by YAML 1.1.
#include <charconv>

#include "core/hcl/functions/functions.h"
#include "core/hcl/functions/yaml_tree.h"

namespace core::hcl {
namespace {

// ---- decoding ------------------------------------------------------------------------------------

std::optional<Value> plain_number(std::string text) {
  std::erase(text, '_');
  const std::string_view digits =
      std::string_view(text).substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  if (digits.empty() || !((digits[0] >= '0' && digits[0] <= '9') || digits[0] == '.')) return std::nullopt;
  const int base = digits.starts_with("0x")   ? 16
                   : digits.starts_with("0o") ? 8
                   : digits.starts_with("0b") ? 2
                                              : 10;
  if (base != 10) {
    std::uint64_t n = 0;
    const auto [end, code] = std::from_chars(digits.data() + 2, digits.data() + digits.size(), n, base);
    if (code != std::errc{} || end != digits.data() + digits.size()) return std::nullopt;
    return Value(text.starts_with('-') ? -static_cast<Number>(n) : static_cast<Number>(n));
  }
  const auto n = parse_number(text);
  return n ? std::optional(Value(*n)) : std::nullopt;
}

Value plain(const std::string& text) {
  for (const std::string_view word : {"", "~", "null", "Null", "NULL"})
    if (text == word) return Value();
  for (const std::string_view yes : {"y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"})
    if (text == yes) return Value(true);
  for (const std::string_view no :
       {"n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"})
    if (text == no) return Value(false);
  return plain_number(text).value_or(Value(text));
}

Result<Value> yaml_decode(Args args, const Outside&) {
  TRY(const auto text, text_at(args, 0));
  TRY(const auto nodes, yaml::parse(text));
  std::vector<Value> values{};
  for (const auto& node : nodes) {
    Value value(node.text);
    if (node.plain) value = plain(node.text);
    if (node.kind == yaml::Node::Kind::list) {
      Value::List items;
      for (const auto part : node.parts) items.push_back(values[part]);
      value = Value(std::move(items));
    }
    if (node.kind == yaml::Node::Kind::map) {
      Value::Map members;
      for (std::size_t i = 0; i < node.parts.size(); i += 2) {
        const auto& key = nodes[node.parts[i]];
        if (key.kind != yaml::Node::Kind::scalar) return bad_argument("a key must be text");
        members.insert_or_assign(key.text, values[node.parts[i + 1]]);
      }
      value = Value(std::move(members));
    }
    TRY(within_growth(value.weight()));
    values.push_back(std::move(value));
  }
  return values.empty() ? Value() : values.back();
}

// ---- encoding ------------------------------------------------------------------------------------

bool is_block(const Value& v) {
  return (v.list() != nullptr && !v.list()->empty()) || (v.map() != nullptr && !v.map()->empty());
}

// Writes text of several lines as a literal block (after "|"), if that can represent it; other text in double
// quotes, as JSON.
void append_text(std::string& out, const std::string& text, std::size_t indent) {
  const auto control = [](char c) { return static_cast<unsigned char>(c) < 0x20 && c != '\n'; };
  const bool as_it_is = text.find('\n') != text.npos && text.front() != ' ' && text.front() != '\n' &&
                        text.find(" \n") == text.npos && text.back() != ' ' &&
                        std::none_of(text.begin(), text.end(), control);
  if (!as_it_is) return void(out += to_json(Value(text)) + "\n");
  out += text.ends_with("\n\n") ? "|+\n" : text.ends_with('\n') ? "|\n" : "|-\n";
  for (std::string_view rest = text; !rest.empty();) {
    const auto line = rest.substr(0, rest.find('\n'));
    if (!line.empty()) out.append(indent, ' ').append(line);
    out += '\n';
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
}

// The first line continues the current one; the others begin with `indent` spaces.
void append_yaml(std::string& out, const Value& value, std::size_t indent) {
  if (!is_block(value)) {
    if (value.text() != nullptr) return append_text(out, *value.text(), std::max<std::size_t>(indent, 2));
    return void(out += to_json(value) + "\n");
  }
  bool first = true;
  const auto begin = [&] {
    if (!std::exchange(first, false)) out.append(indent, ' ');
  };
  if (const auto* list = value.list())
    for (const auto& item : *list) {
      begin();
      out += "- ";
      append_yaml(out, item, indent + 2);
    }
  else
    for (const auto& [key, item] : *value.map()) {
      begin();
      out += to_json(Value(key)) + ":";
      const auto inner = item.list() != nullptr && is_block(item) ? indent : indent + 2;
      out += is_block(item) ? "\n" + std::string(inner, ' ') : " ";
      append_yaml(out, item, inner);
    }
}

Result<Value> yaml_encode(Args args, const Outside&) {
  // An estimate of the result's size: the weight bounds the number of lines, the depth their indentation.
  TRY(within_growth(args[0].weight() * (1 + 2 * args[0].depth()) / 4));
  std::string out;
  append_yaml(out, args[0], 0);
  // A document that is a single number, bool or null ends with the document end marker.
  if (!is_block(args[0]) && args[0].text() == nullptr && args[0].list() == nullptr &&
      args[0].map() == nullptr)
    out += "...\n";
  return Value(std::move(out));
}

constexpr Function kYamlFunctions[] = {{"yamldecode", 1, 1, yaml_decode}, {"yamlencode", 1, 1, yaml_encode}};

}  // namespace

std::span<const Function> yaml_functions() { return kYamlFunctions; }

}  // namespace core::hcl
