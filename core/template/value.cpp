// SPDX-License-Identifier: MPL-2.0
#include "core/template/value.h"

#include <algorithm>

namespace core::tmpl {

template <class T>
struct Value::Shared {
  explicit Shared(T all) : items(std::move(all)) {
    if constexpr (std::is_same_v<T, Record>) {
      for (const auto& [name, item] : items.fields) add(name.size(), item);
    } else if constexpr (std::is_same_v<T, Map>) {
      for (const auto& [name, item] : items) add(name.size(), item);
    } else {
      for (const auto& item : items) add(0, item);
    }
  }
  void add(std::size_t name, const Value& item) {
    weight = std::min(weight + name + item.weight(), std::size_t{1} << 60);
    depth = std::max(depth, item.depth() + 1);
  }
  T items;
  std::size_t weight = 1, depth = 1;
};

Value::Value(List v, std::string_view type)
    : data_(std::make_shared<const Shared<List>>(std::move(v))), type_(type) {}
Value::Value(Map v, std::string_view type)
    : data_(std::make_shared<const Shared<Map>>(std::move(v))), type_(type) {}
Value::Value(Record v, std::string_view type)
    : data_(std::make_shared<const Shared<Record>>(std::move(v))), type_(type) {}

Value Value::nil(std::string_view type) {
  Value out;
  out.type_ = type;
  return out;
}

Value Value::held() const {
  auto out = *this;
  out.held_ = true;
  return out;
}

Value Value::bare() const {
  auto out = *this;
  out.held_ = false;
  return out;
}

template <class T>
const T* Value::shared() const {
  const auto* pointer = std::get_if<Pointer<T>>(&data_);
  return pointer == nullptr ? nullptr : &(*pointer)->items;
}
const Value::List* Value::list() const { return shared<List>(); }
const Value::Map* Value::map() const { return shared<Map>(); }
const Value::Record* Value::record() const { return shared<Record>(); }

std::size_t Value::weight() const {
  if (const auto* list = std::get_if<Pointer<List>>(&data_)) return (*list)->weight;
  if (const auto* map = std::get_if<Pointer<Map>>(&data_)) return (*map)->weight;
  if (const auto* record = std::get_if<Pointer<Record>>(&data_)) return (*record)->weight;
  return 1 + size();
}

std::size_t Value::depth() const {
  if (const auto* list = std::get_if<Pointer<List>>(&data_)) return (*list)->depth;
  if (const auto* map = std::get_if<Pointer<Map>>(&data_)) return (*map)->depth;
  if (const auto* record = std::get_if<Pointer<Record>>(&data_)) return (*record)->depth;
  return 0;
}

bool Value::truth() const {
  if (const auto* flag = boolean()) return *flag;
  if (const auto* n = whole()) return *n != 0;
  if (const auto* n = natural()) return *n != 0;
  if (const auto* n = real()) return *n != 0;
  if (const auto* n = complex()) return *n != 0.0;
  if (type_ == type::kVariableItem && record() != nullptr) return record()->find("Key")->truth();
  if (counter() != nullptr || record() != nullptr) return true;
  return size() > 0;
}

std::size_t Value::size() const {
  if (const auto* bytes = text()) return bytes->size();
  if (const auto* items = list()) return items->size();
  if (const auto* members = map()) return members->size();
  return 0;
}

Value missing_member(const Value& map) {
  const Value empty{std::string()};
  if (map.type() == type::kServiceMap) return {Value::List(), type::kServices};
  if (map.type() == type::kSnippetMap) return {Value::List(), type::kSnippets};
  if (map.type() == type::kVariable)
    return {
        Value::Record{.fields = {{"Key", empty}, {"Value", empty}, {"Path", empty}}, .text_field = "Value"},
        type::kVariableItem};
  return map.type() == type::kTextMap ? empty : Value::nil_interface();
}

const Value* Value::Record::find(std::string_view name) const {
  for (const auto& [field, value] : fields)
    if (field == name) return &value;
  return nullptr;
}

const std::string* plain_text(const Value& value) {
  const auto* record = value.record();
  if (record == nullptr || record->text_field.empty()) return value.text();
  return record->find(record->text_field)->text();
}

Value texts(std::vector<std::string> items, std::string_view type) {
  Value::List out;
  out.reserve(items.size());
  for (auto& item : items) out.emplace_back(std::move(item));
  return {std::move(out), type};
}

namespace {

Value number_from(json::Value value, FromJson how) {
  if (how.keep_digits) return Value(value.text(), type::kJsonNumber);
  const auto whole = value.int64();
  if (how.api && whole.ok()) return Value(*whole, type::kNumber);
  return Value(value.number(), how.api ? type::kNumber : type::kFloat);
}

}  // namespace

Value from_json(json::Value value, FromJson how) {
  switch (value.kind()) {
    case json::Kind::null:
      return how.api ? Value::nil(type::kNothing) : Value();
    case json::Kind::boolean:
      return Value(value.boolean());
    case json::Kind::string:
      return Value(std::string(value.string()));
    case json::Kind::number:
      return number_from(value, how);
    case json::Kind::array: {
      Value::List out;
      for (std::size_t i = 0; i < value.size(); ++i) out.push_back(from_json(value.element(i), how).held());
      return {std::move(out), type::kAnys};
    }
    case json::Kind::object:
      break;
  }
  Value::Map out;
  for (std::size_t i = 0; i < value.size(); ++i)
    out.insert_or_assign(std::string(value.name(i)), from_json(value.member(i), how).held());
  return {std::move(out), type::kAnyMap};
}

}  // namespace core::tmpl
