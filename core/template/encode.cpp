// SPDX-License-Identifier: MPL-2.0
#include "core/template/encode.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "core/base/text/utf8.h"
#include "core/template/print.h"

namespace core::tmpl {
namespace {

void append_json_text(std::string& out, std::string_view text, bool for_html) {
  char code[8];
  out += '"';
  for (std::size_t at = 0; at < text.size();) {
    const auto size = utf8::character_size(text, at);
    const auto character = text.substr(at, std::max<std::size_t>(size, 1));
    const auto c = static_cast<unsigned char>(text[at]);
    at += character.size();
    const auto simple = std::string_view("\"\\\n\r\t").find(text[at - 1]);
    if (size == 0) {
      out += "\\ufffd";
    } else if (character == "\u2028" || character == "\u2029") {
      out += character == "\u2028" ? "\\u2028" : "\\u2029";
    } else if (size == 1 && simple != std::string_view::npos) {
      out += '\\', out += "\"\\nrt"[simple];
    } else if (size == 1 && (c < 0x20 || (for_html && (c == '<' || c == '>' || c == '&')))) {
      std::snprintf(code, sizeof code, "\\u%04x", static_cast<unsigned>(c));
      out += code;
    } else {
      out += character;
    }
  }
  out += '"';
}

class Json {
 public:
  explicit Json(ToJson how) : how_(how) {}

  void put(const Value& value) {
    if (value.type() == type::kJsonNumber) return void(out += *value.text());
    if (const auto* text = plain_text(value)) return append_json_text(out, *text, how_.for_html);
    if (const auto* list = value.list())
      return several('[', ']', *list, [this](const Value& item) { put(item); });
    if (const auto* map = value.map())
      return several('{', '}', *map, [this](const auto& member) { named(member.first, member.second); });
    if (const auto* record = value.record())
      return several('{', '}', record->fields,
                     [this](const auto& field) { named(field.first, field.second); });
    if (value.real() != nullptr) return real(*value.real());
    out +=
        value.is_nil() || value.counter() != nullptr || value.complex() != nullptr ? "null" : to_text(value);
  }
  std::string out;

 private:
  void named(std::string_view name, const Value& value) {
    append_json_text(out, name, how_.for_html);
    out += how_.indent.empty() ? ":" : ": ";
    put(value);
  }
  void real(double value) {
    if (!std::isfinite(value)) return void(out += "null");
    auto text = format_real(value, 21, -6);
    // "1e-07" as "1e-7"
    if (const auto zero = text.find("e-0"); zero != text.npos) text.erase(zero + 2, 1);
    out += text;
  }
  template <class Items, class Put>
  void several(char open, char close, const Items& items, Put put) {
    out += open;
    ++depth_;
    bool first = true;
    for (const auto& item : items) {
      if (!std::exchange(first, false)) out += ',';
      line();
      put(item);
    }
    --depth_;
    if (!items.empty()) line();
    out += close;
  }
  void line() {
    if (how_.indent.empty()) return;
    out += '\n';
    for (std::size_t i = 0; i < depth_; ++i) out += how_.indent;
  }

  ToJson how_;
  std::size_t depth_ = 0;
};

// Simple values of a table come before the tables in it.
class Toml {
 public:
  Status table(const Value::Map& map, const std::string& path, std::size_t depth) {
    const std::string indent(depth == 0 ? 0 : 2 * (depth - 1), ' ');
    for (const auto& [name, value] : map) {
      if (is_table(value) || value.is_nil()) continue;
      out += indent + (depth == 0 ? "" : "  ") + key(name) + " = ";
      TRY(plain(value));
      out += '\n';
    }
    for (const auto& [name, value] : map) {
      if (!is_table(value)) continue;
      const auto inner = path.empty() ? key(name) : path + "." + key(name);
      const std::string at(2 * depth, ' ');
      if (value.map() != nullptr) {
        header(at, "[" + inner + "]", depth);
        TRY(table(*value.map(), inner, depth + 1));
        continue;
      }
      for (const auto& item : *value.list()) {
        header(at, "[[" + inner + "]]", depth);
        TRY(table(*item.map(), inner, depth + 1));
      }
    }
    return ok_status();
  }
  std::string out;

 private:
  static bool is_table(const Value& value) {
    if (value.list() == nullptr) return value.map() != nullptr;
    return !value.list()->empty() && std::all_of(value.list()->begin(), value.list()->end(),
                                                 [](const Value& item) { return item.map() != nullptr; });
  }
  void header(const std::string& indent, const std::string& name, std::size_t depth) {
    if (depth == 0 && !out.empty()) out += '\n';
    out += indent + name + "\n";
  }
  static std::string key(const std::string& name) {
    const bool bare = !name.empty() && std::all_of(name.begin(), name.end(), [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '_' || c == '-';
    });
    return bare ? name : to_json(Value(name), {.for_html = false});
  }
  Status plain(const Value& value) {
    if (const auto* list = value.list()) {
      out += '[';
      for (const auto& item : *list) {
        if (&item != list->data()) out += ", ";
        TRY(plain(item));
      }
      out += ']';
      return ok_status();
    }
    if (value.map() != nullptr || value.is_nil())
      return invalid("TOML cannot represent " + std::string(value.is_nil() ? "nil" : "a table") +
                     " in a list");
    if (value.type() == type::kJsonNumber || value.boolean() != nullptr)
      return out += to_text(value), ok_status();
    if (const auto* text = plain_text(value))
      return out += to_json(Value(*text), {.for_html = false}), ok_status();
    auto number = to_text(value);
    if (value.real() != nullptr && number.find_first_of(".eIN") == number.npos) number += ".0";
    out += number;
    return ok_status();
  }
};

}  // namespace

std::string to_json(const Value& value, ToJson how) {
  Json json(how);
  json.put(value);
  return std::move(json.out);
}

Result<std::string> to_toml(const Value& value) {
  Toml toml;
  if (value.map() != nullptr) TRY(toml.table(*value.map(), "", 0));
  return std::move(toml.out);
}

}  // namespace core::tmpl
