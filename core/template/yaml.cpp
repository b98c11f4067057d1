// SPDX-License-Identifier: MPL-2.0
#include "core/template/yaml.h"

#include <yaml.h>

#include <algorithm>
#include <cmath>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/hcl/functions/yaml_tree.h"
#include "core/template/literal.h"
#include "core/template/print.h"

namespace core::tmpl {
namespace {

// ---- plain words ---------------------------------------------------------------------------------

bool is_in(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), text) != words.end();
}

std::optional<Value> yaml_number(std::string text) {
  if (text.find_first_not_of("+-0123456789._eExXobabcdfABCDF") != text.npos) return std::nullopt;
  std::erase(text, '_');
  const std::string_view digits =
      std::string_view(text).substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  if (digits.empty() || (std::isdigit(static_cast<unsigned char>(digits[0])) == 0 && digits[0] != '.'))
    return std::nullopt;
  if (digits.find_first_not_of("0123456789.eE+-") == digits.npos &&
      digits.find_first_of(".eE") != digits.npos) {
    const auto real = parse_real(text);
    return real ? std::optional(Value(*real)) : std::nullopt;
  }
  const auto number = literal({.kind = Token::Kind::number, .text = text});
  return number.ok() ? std::optional(*number) : std::nullopt;
}

bool is_date(std::string_view text) {
  const auto digits = [&](std::size_t at, std::size_t count) {
    return std::all_of(text.begin() + static_cast<std::ptrdiff_t>(at),
                       text.begin() + static_cast<std::ptrdiff_t>(at + count),
                       [](unsigned char c) { return std::isdigit(c) != 0; });
  };
  return text.size() >= 10 && digits(0, 4) && text[4] == '-' && digits(5, 2) && text[7] == '-' &&
         digits(8, 2) && (text.size() == 10 || text[10] == 'T' || text[10] == 't' || text[10] == ' ');
}

// In YAML 1.1, "1:20" is a number with base 60.
bool is_sixties(std::string_view text) {
  return text.find(':') != text.npos &&
         std::isdigit(static_cast<unsigned char>(text[text.find_first_not_of("+-")])) != 0 &&
         text.find_first_not_of("+-0123456789:._") == text.npos;
}

// The value of a word without quotes; nullopt if it is text.
std::optional<Value> meaning(const std::string& text) {
  if (is_in(text, {"", "~", "null", "Null", "NULL"})) return Value();
  if (is_in(text, {"y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"}))
    return Value(true);
  if (is_in(text, {"n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"}))
    return Value(false);
  if (is_in(text, {".nan", ".NaN", ".NAN"})) return Value(std::nan(""));
  if (is_in(text, {".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"})) return Value(HUGE_VAL);
  if (is_in(text, {"-.inf", "-.Inf", "-.INF"})) return Value(-HUGE_VAL);
  return yaml_number(text);
}

// ---- out -----------------------------------------------------------------------------------------

class Emitter {
 public:
  Emitter() {
    yaml_emitter_initialize(&emitter_);
    yaml_emitter_set_unicode(&emitter_, 1);
    yaml_emitter_set_width(&emitter_, -1);
    yaml_emitter_set_output(
        &emitter_,
        [](void* to, unsigned char* bytes, std::size_t size) {
          static_cast<std::string*>(to)->append(reinterpret_cast<const char*>(bytes), size);
          return 1;
        },
        &out_);
  }
  ~Emitter() { yaml_emitter_delete(&emitter_); }
  Emitter(const Emitter&) = delete;
  Emitter& operator=(const Emitter&) = delete;

  Result<std::string> document(const Value& value) {
    emit([](yaml_event_t& event) { return yaml_stream_start_event_initialize(&event, YAML_UTF8_ENCODING); });
    emit([](yaml_event_t& event) {
      return yaml_document_start_event_initialize(&event, nullptr, nullptr, nullptr, 1);
    });
    put(value);
    emit([](yaml_event_t& event) { return yaml_document_end_event_initialize(&event, 1); });
    emit([](yaml_event_t& event) { return yaml_stream_end_event_initialize(&event); });
    if (!good_) return invalid("the value cannot be written as YAML");
    return std::move(out_);
  }

 private:
  template <class Make>
  void emit(Make make) {
    yaml_event_t event;
    good_ = good_ && make(event) != 0 && yaml_emitter_emit(&emitter_, &event) != 0;
  }
  void scalar(const std::string& text, yaml_scalar_style_t style) {
    emit([&](yaml_event_t& event) {
      return yaml_scalar_event_initialize(&event, nullptr, nullptr,
                                          reinterpret_cast<const unsigned char*>(text.data()),
                                          static_cast<int>(text.size()), 1, 1, style);
    });
  }
  void put_text(const std::string& text) {
    const bool plain = !meaning(text) && !is_date(text) && !is_sixties(text) && text != "<<";
    scalar(text, text.find('\n') != text.npos ? YAML_LITERAL_SCALAR_STYLE
                 : plain                      ? YAML_PLAIN_SCALAR_STYLE
                                              : YAML_DOUBLE_QUOTED_SCALAR_STYLE);
  }
  void put(const Value& value) {
    if (value.type() == type::kJsonNumber) return scalar(*value.text(), YAML_PLAIN_SCALAR_STYLE);
    if (const auto* text = plain_text(value)) return put_text(*text);
    if (const auto* list = value.list()) {
      emit([](yaml_event_t& event) {
        return yaml_sequence_start_event_initialize(&event, nullptr, nullptr, 1, YAML_BLOCK_SEQUENCE_STYLE);
      });
      for (const auto& item : *list) put(item);
      return emit([](yaml_event_t& event) { return yaml_sequence_end_event_initialize(&event); });
    }
    if (value.map() != nullptr || value.record() != nullptr) {
      emit([](yaml_event_t& event) {
        return yaml_mapping_start_event_initialize(&event, nullptr, nullptr, 1, YAML_BLOCK_MAPPING_STYLE);
      });
      if (value.map() != nullptr)
        for (const auto& [name, item] : *value.map()) put_text(name), put(item);
      else
        for (const auto& [name, item] : value.record()->fields) put_text(lower(name)), put(item);
      return emit([](yaml_event_t& event) { return yaml_mapping_end_event_initialize(&event); });
    }
    if (value.is_nil())
      return scalar(value.type().starts_with("[]")     ? "[]"
                    : value.type().starts_with("map[") ? "{}"
                                                       : "null",
                    YAML_PLAIN_SCALAR_STYLE);
    if (value.real() != nullptr && !std::isfinite(*value.real()))
      return scalar(std::isnan(*value.real()) ? ".nan"
                    : *value.real() > 0       ? ".inf"
                                              : "-.inf",
                    YAML_PLAIN_SCALAR_STYLE);
    scalar(to_text(value), YAML_PLAIN_SCALAR_STYLE);
  }
  static std::string lower(std::string_view name) {
    std::string out(name);
    std::transform(out.begin(), out.end(), out.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return out;
  }

  yaml_emitter_t emitter_;
  std::string out_;
  bool good_ = true;
};

}  // namespace

Result<Value> from_yaml(std::string_view text) {
  TRY(const auto nodes, yaml::parse(text));
  std::vector<Value> values;
  for (const auto& node : nodes) {
    Value value(node.text);
    if (node.plain) value = meaning(node.text).value_or(value);
    if (node.kind == yaml::Node::Kind::list) {
      Value::List items;
      for (const auto part : node.parts) items.push_back(values[part].held());
      value = Value(std::move(items), type::kAnys);
    }
    if (node.kind == yaml::Node::Kind::map) {
      Value::Map members;
      for (std::size_t i = 0; i < node.parts.size(); i += 2) {
        // The names in the outermost map are texts as written. Further in they are values first: "y"
        // becomes "true", as in yaml.v2.
        const auto& key = nodes[node.parts[i]];
        const bool whole = &node == &nodes.back();
        members.insert_or_assign(whole ? key.text : to_text(values[node.parts[i]]),
                                 values[node.parts[i + 1]].held());
      }
      value = Value(std::move(members), &node == &nodes.back() ? type::kAnyMap : type::kKeyMap);
    }
    if (value.weight() > limits::kTemplateBytesMax)
      return invalid("the YAML document expands to a value that is too large");
    values.push_back(std::move(value));
  }
  return values.empty() ? Value(Value::Map(), type::kAnyMap) : values.back();
}

Result<std::string> to_yaml(const Value& value) { return Emitter().document(value); }

}  // namespace core::tmpl
