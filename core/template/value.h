// SPDX-License-Identifier: MPL-2.0
// The values in templates: those of Go, as far as a template can tell them apart. Each has the name of its
// Go type, for messages and for functions that need a certain type. Copies are cheap: lists, maps and
// records are shared and never change.
#pragma once

#include <complex>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/json.h"

namespace core::tmpl {

namespace type {
inline constexpr std::string_view
    kBool = "bool",
    kInt = "int", kInt64 = "int64", kUint = "uint", kUint64 = "uint64", kUint8 = "uint8", kFloat = "float64",
    kComplex = "complex128", kText = "string", kJsonNumber = "json.Number", kTexts = "[]string",
    kAnys = "[]interface {}", kAnyMap = "map[string]interface {}", kTextMap = "map[string]string",
    kKeyMap = "map[interface {}]interface {}", kAny = "interface {}", kTags = "dependency.ServiceTags",
    kPair = "*dependency.KeyPair", kPairs = "[]*dependency.KeyPair",
    kPairMap = "map[string]*dependency.KeyPair", kPairMaps = "map[string]map[string]*dependency.KeyPair",
    kService = "*dependency.HealthService", kServices = "[]*dependency.HealthService",
    kServiceMap = "map[string][]*dependency.HealthService", kSnippet = "*dependency.CatalogSnippet",
    kSnippets = "[]*dependency.CatalogSnippet", kSnippetMap = "map[string][]*dependency.CatalogSnippet",
    kSecret = "*dependency.Secret", kScratch = "*template.Scratch", kCounter = "<-chan int64",
    kVariable = "*dependency.NomadVarItems", kVariableItem = "*dependency.NomadVarItem",
    // A number from the API: JSON does not say whether its field is an integer or a float.
    kNumber = "number", kNothing = "*api";
}  // namespace type

class Value {
 public:
  using List = std::vector<Value>;
  using Map = std::map<std::string, Value, std::less<>>;
  struct Record;    // a struct: its fields in order
  struct Counter {  // the range of numbers of `loop`
    std::int64_t first = 0, end = 0;
  };

  Value() = default;  // no value at all
  explicit Value(bool v) : data_(v), type_(type::kBool) {}
  explicit Value(std::int64_t v, std::string_view type = type::kInt) : data_(v), type_(type) {}
  explicit Value(std::uint64_t v, std::string_view type = type::kUint64) : data_(v), type_(type) {}
  explicit Value(double v, std::string_view type = type::kFloat) : data_(v), type_(type) {}
  explicit Value(std::complex<double> v) : data_(v), type_(type::kComplex) {}
  explicit Value(std::string v, std::string_view type = type::kText) : data_(std::move(v)), type_(type) {}
  explicit Value(const char*) = delete;
  explicit Value(Counter v) : data_(v), type_(type::kCounter) {}
  Value(List v, std::string_view type);
  Value(Map v, std::string_view type);
  Value(Record v, std::string_view type);
  // A pointer, list or map of that type that is nil.
  static Value nil(std::string_view type);
  static Value nil_interface() { return Value().held(); }

  bool valid() const { return data_.index() != 0 || !type_.empty() || held_; }
  bool is_nil() const { return data_.index() == 0; }
  std::string_view type() const { return type_; }
  // Held by a Go interface, as the elements of JSON are: messages then name the interface type.
  bool is_held() const { return held_; }
  Value held() const;
  Value bare() const;

  // Null when the value is of another kind.
  const bool* boolean() const { return std::get_if<bool>(&data_); }
  const std::int64_t* whole() const { return std::get_if<std::int64_t>(&data_); }
  const std::uint64_t* natural() const { return std::get_if<std::uint64_t>(&data_); }
  const double* real() const { return std::get_if<double>(&data_); }
  const std::complex<double>* complex() const { return std::get_if<std::complex<double>>(&data_); }
  const std::string* text() const { return std::get_if<std::string>(&data_); }
  const Counter* counter() const { return std::get_if<Counter>(&data_); }
  const List* list() const;
  const Map* map() const;
  const Record* record() const;

  // The truth value that `if` sees.
  bool truth() const;
  // Bytes or elements.
  std::size_t size() const;
  // weight: nodes plus bytes of all that the value contains, as if nothing were shared. depth: the nesting
  // of lists and maps.
  std::size_t weight() const;
  std::size_t depth() const;

 private:
  template <class T>
  struct Shared;  // with its weight and depth
  template <class T>
  using Pointer = std::shared_ptr<const Shared<T>>;
  template <class T>
  const T* shared() const;

  std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::complex<double>, std::string,
               Counter, Pointer<List>, Pointer<Map>, Pointer<Record>>
      data_;
  std::string_view type_;
  bool held_ = false;
};

struct Value::Record {
  std::vector<std::pair<std::string_view, Value>> fields;
  std::string_view text_field = {};  // if set, print and functions use the record as the text of this field

  const Value* find(std::string_view name) const;
};

// The text of a string, or of a record that stands for one; null for others.
const std::string* plain_text(const Value& value);

// What a map gives for a key that it lacks: Go's zero value of its elements.
Value missing_member(const Value& map);

Value texts(std::vector<std::string> items, std::string_view type = type::kTexts);

// Elements and members are held by interfaces, as in Go.
struct FromJson {
  bool api = false;          // numbers and null as fields of the API have them
  bool keep_digits = false;  // numbers as json.Number, as Vault's answers have them
};
Value from_json(json::Value value, FromJson how = {});

}  // namespace core::tmpl
