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

  // A value that is fetched when it is used. `read` gets `source`, which owns what it returns.
  using Read = const T& (*)(const void* source);
  static Shared deferred(std::shared_ptr<const void> source, Read read) {
    Shared out;
    out.value_ = std::move(source);
    out.read_ = read;
    return out;
  }
  bool is_deferred() const { return read_ != nullptr; }
  // Null unless the value is deferred to this function.
  const void* source(Read read) const { return read_ == read ? value_.get() : nullptr; }
  // The same value, and not deferred.
  Shared resolved() const { return is_deferred() ? Shared(**this) : *this; }

  const T& operator*() const {
    if (!value_) return nothing();
    return is_deferred() ? read_(value_.get()) : *static_cast<const T*>(value_.get());
  }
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
    return (a.value_ == b.value_ && a.read_ == b.read_) || detail::equal(*a, *b);
  }

 private:
  static const T& nothing() {
    static const T none{};
    return none;
  }
  std::shared_ptr<const void> value_;  // a T, or the source for read_
  Read read_ = nullptr;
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
