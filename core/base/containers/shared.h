// SPDX-License-Identifier: MPL-2.0
// An immutable value that copies of an object share: copying it only increments a reference count. It holds
// the parts that rarely change, so that an object that changes often is cheap to copy. Reads like a pointer
// that is never null; replaced only as a whole.
#pragma once

#include <memory>
#include <utility>

#include "core/base/fields.h"

namespace core::model {

template <class T>
class Shared {
 public:
  Shared() = default;  // T{}, without an allocation
  Shared(T value) {
    if constexpr (requires { value.empty(); })
      if (value.empty()) return;
    value_ = std::make_shared<const T>(std::move(value));
  }

  const T& operator*() const { return value_ ? *value_ : nothing(); }
  const T* operator->() const { return &**this; }
  // Replaces the value by a changed copy; other holders keep the old value.
  template <class Change>
  void change(Change&& change) {
    T value = **this;
    change(value);
    *this = Shared(std::move(value));
  }

  // For fields.h, which leaves out empty members.
  bool empty() const requires requires(const T& t) { t.empty(); }
  { return (**this).empty(); }
  friend bool operator==(const Shared& a, const Shared& b) {
    return a.value_ == b.value_ || detail::equal(*a, *b);
  }

 private:
  static const T& nothing() {
    static const T none{};
    return none;
  }
  std::shared_ptr<const T> value_;
};

template <class T>
void encode(json::Writer& w, const Shared<T>& v) {
  core::encode(w, *v);
}

template <class T>
Status decode(json::Value v, Shared<T>& out) {
  T value{};
  TRY(core::decode(v, value));
  out = Shared<T>(std::move(value));
  return Unit{};
}

}  // namespace core::model
