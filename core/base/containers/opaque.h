// SPDX-License-Identifier: MPL-2.0
// A value whose type only its feature knows. The kernel handles it through the functions in its row.
//
// Row::kDescribes<T> says which types have such a row, and Row::of<T>() finds it in the features' tables.
#pragma once

#include <any>
#include <type_traits>
#include <utility>

namespace core {

template <class Row>
class Opaque {
 public:
  template <class T>
  static constexpr bool kHolds = Row::template kDescribes<T>;

  template <class T>
  requires kHolds<std::remove_cvref_t<T>>
  explicit Opaque(T&& value)
      : row_(&Row::template of<std::remove_cvref_t<T>>()), value_(std::forward<T>(value)) {}
  // REQUIRES: `value` is of the row's type.
  Opaque(const Row& row, std::any value) : row_(&row), value_(std::move(value)) {}

  const Row& row() const { return *row_; }
  const std::any& value() const { return value_; }
  std::any& value() { return value_; }
  // Null if the value is of another type.
  template <class T>
  T* get_if() {
    return std::any_cast<T>(&value_);
  }

 private:
  const Row* row_;
  std::any value_;
};

}  // namespace core
