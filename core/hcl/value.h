// SPDX-License-Identifier: MPL-2.0
// The value of an expression. Copies are cheap: lists and maps are shared and immutable. Every value knows
// its weight (nodes plus bytes), so that code that builds one can refuse it before a small file takes much
// memory; and its depth, to limit recursion.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/json.h"

namespace core::hcl {

// The x87 format (64 bits of mantissa) holds every 64-bit integer exactly; a wider one does too.
using Number = long double;

class Value {
 public:
  using List = std::vector<Value>;
  using Map = std::map<std::string, Value, std::less<>>;

  Value() = default;  // null
  explicit Value(bool v);
  explicit Value(Number v);
  explicit Value(std::string v);
  explicit Value(List v);
  explicit Value(Map v);

  bool is_null() const { return data_.index() == 0; }
  // Null when the value is of another kind.
  const bool* boolean() const { return std::get_if<bool>(&data_); }
  const Number* number() const { return std::get_if<Number>(&data_); }
  const std::string* text() const { return std::get_if<std::string>(&data_); }
  const List* list() const;
  const Map* map() const;

  // Nodes plus bytes of text.
  std::size_t weight() const;
  // The levels of nested lists and maps; 0 for a scalar.
  std::size_t depth() const;
  // "null", "bool", "number", "string", "list" or "object".
  std::string_view kind_name() const;

  friend bool operator==(const Value& a, const Value& b);

 private:
  template <class T>
  struct Shared {
    T items;
    std::size_t weight = 1;
    std::size_t depth = 1;
    void add(const Value& item);
  };
  using ListPointer = std::shared_ptr<const Shared<List>>;
  using MapPointer = std::shared_ptr<const Shared<Map>>;
  std::variant<std::monostate, bool, Number, std::string, ListPointer, MapPointer> data_;
};

// Conversions between scalars, as in HCL: "70" to 70, true to "true". Nullopt if impossible.
std::optional<std::string> to_text(const Value& v);
std::optional<Number> to_number(const Value& v);
std::optional<bool> to_bool(const Value& v);
// The Number as an integer; nullopt if it is not whole or does not fit.
std::optional<std::int64_t> to_int64(Number n);

// Decimal digits, with a fraction only if needed, and never an exponent: "4646", "0.5", "0.00001".
std::string format_number(Number n);
// The whole text as a decimal number; nullopt if it is not one.
std::optional<Number> parse_number(std::string_view text);

// As JSON; whole numbers have no fraction.
void encode(json::Writer& out, const Value& v);
std::string to_json(const Value& v);
Value from_json(json::Value v);

}  // namespace core::hcl
