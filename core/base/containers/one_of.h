// SPDX-License-Identifier: MPL-2.0
// A value of one of many kinds, used like a std::variant. For events, commands and changes, which have dozens
// of kinds: every file that copies or destroys such a std::variant compiles thousands of functions for it
// (docs/internals/decisions/0011-build-time.md). Here these operations are compiled once:
//
//   struct ShapeKinds : Kinds<Circle, Square> {};
//   using Shape = OneOf<ShapeKinds>;
//   extern template class OneOf<ShapeKinds>;  // in the header
//   template class OneOf<ShapeKinds>;         // in one .cpp
//
// Large kinds are held on the heap: a job is moved some twenty times between the request and the state. So
// are kinds with a member `kRare`, which then take no room in all other values. A OneOf that was moved from
// may only be destroyed, moved or assigned to.
//
// A list may be open, with a member `using Other = Opaque<Row>` (opaque.h). That is one more kind, which
// holds the types of the features. The constructor, is(), as() and get_if() take those types as they take any
// kind.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include "core/base/assert.h"

namespace core {

namespace detail {
template <class T>
concept Rare = T::kRare;
template <class T>
inline constexpr bool kBoxed = sizeof(T) > 256 || Rare<T>;
template <class T>
using Stored = std::conditional_t<kBoxed<T>, std::unique_ptr<T>, T>;
}  // namespace detail

template <class... T>
struct Kinds {
  static constexpr std::size_t kCount = sizeof...(T);
  static constexpr std::size_t kBytes = std::max({sizeof(detail::Stored<T>)...});
  static constexpr std::size_t kAlignment = std::max({alignof(detail::Stored<T>)...});

  // kCount if U is none of the kinds.
  template <class U>
  static constexpr std::size_t kIndexOf = [] {
    std::size_t index = 0;
    static_cast<void>(((std::is_same_v<U, T> || (++index, false)) || ...));
    return index;
  }();

  template <class Last>
  using With = Kinds<T..., Last>;

  // Calls `fn` with a std::type_identity of each kind, in order.
  template <class Fn>
  static constexpr void each(Fn&& fn) {
    (fn(std::type_identity<T>{}), ...);
  }
};

namespace detail {
template <class List>
struct AllKinds {
  using Type = List;
};
template <class List>
requires requires { typename List::Other; }
struct AllKinds<List> {
  using Type = typename List::template With<typename List::Other>;
};
}  // namespace detail

template <class T, class List>
concept KindOf = (detail::AllKinds<List>::Type::template kIndexOf<T> < detail::AllKinds<List>::Type::kCount);
template <class T, class List>
concept OtherKindOf = !KindOf<T, List> && List::Other::template kHolds<T>;

namespace detail {
template <class First, class... Rest>
First first_kind(const Kinds<First, Rest...>*);

template <class T, class Out, class Fn, class Value>
Out call_as(Fn& fn, Value&& value) {
  return fn(std::forward<Value>(value).template as<T>());
}
template <class Fn, class Value, class First, class... Rest>
decltype(auto) call_by_kind(Fn& fn, Value&& value, const Kinds<First, Rest...>*) {
  using Out = decltype(fn(std::forward<Value>(value).template as<First>()));
  static constexpr Out (*kCalls[])(Fn&, Value &&) = {call_as<First, Out, Fn, Value>,
                                                     call_as<Rest, Out, Fn, Value>...};
  return kCalls[value.index()](fn, std::forward<Value>(value));
}
}  // namespace detail

template <class List>
class OneOf {
 public:
  OneOf();  // of the first kind
  template <class T>
  requires KindOf<std::remove_cvref_t<T>, List> OneOf(T&& value) {
    make<std::remove_cvref_t<T>>(std::forward<T>(value));
  }
  template <class T>
  requires OtherKindOf<std::remove_cvref_t<T>, List> OneOf(T&& value) {
    make<typename List::Other>(std::forward<T>(value));
  }
  template <KindOf<List> T>
  explicit OneOf(std::in_place_type_t<T>) {
    make<T>();
  }
  OneOf(const OneOf& other);
  OneOf(OneOf&& other) noexcept;
  OneOf& operator=(const OneOf& other);
  OneOf& operator=(OneOf&& other) noexcept;
  ~OneOf();

  // A default value of the first kind that `wanted` accepts, which is given a std::type_identity.
  template <class Fn>
  static std::optional<OneOf> first_where(Fn&& wanted) {
    std::optional<OneOf> found;
    List::each([&]<class T>(std::type_identity<T> kind) {
      if (!found && wanted(kind)) found.emplace(std::in_place_type<T>);
    });
    return found;
  }

  // The position of the value's kind in the list.
  std::size_t index() const { return index_; }
  template <KindOf<List> T>
  bool is() const {
    return index_ == All::template kIndexOf<T>;
  }
  // REQUIRES: is<T>().
  template <KindOf<List> T>
  T& as() & {
    ASSERT(is<T>());
    if constexpr (detail::kBoxed<T>) {
      ASSERT(stored<T>() != nullptr);
      return *stored<T>();
    } else {
      return stored<T>();
    }
  }
  template <KindOf<List> T>
  const T& as() const& {
    return const_cast<OneOf&>(*this).as<T>();
  }
  template <KindOf<List> T>
  T&& as() && {
    return std::move(as<T>());
  }
  // Null if the value is of another kind.
  template <KindOf<List> T>
  T* get_if() {
    return is<T>() ? &as<T>() : nullptr;
  }
  template <KindOf<List> T>
  const T* get_if() const {
    return is<T>() ? &as<T>() : nullptr;
  }
  template <OtherKindOf<List> T>
  T* get_if() {
    auto* const other = get_if<typename List::Other>();
    return other != nullptr ? other->template get_if<T>() : nullptr;
  }
  template <OtherKindOf<List> T>
  const T* get_if() const {
    return const_cast<OneOf&>(*this).get_if<T>();
  }
  template <OtherKindOf<List> T>
  bool is() const {
    return get_if<T>() != nullptr;
  }
  template <OtherKindOf<List> T>
  const T& as() const {
    ASSERT(is<T>());
    return *get_if<T>();
  }
  // Calls `fn` with the value as its own kind. `fn` must accept every kind.
  template <class Fn>
  decltype(auto) visit(Fn&& fn) & {
    return detail::call_by_kind(fn, *this, kList);
  }
  template <class Fn>
  decltype(auto) visit(Fn&& fn) const& {
    return detail::call_by_kind(fn, *this, kList);
  }
  template <class Fn>
  decltype(auto) visit(Fn&& fn) && {
    return detail::call_by_kind(fn, std::move(*this), kList);
  }

 private:
  using All = typename detail::AllKinds<List>::Type;
  static constexpr const All* kList = nullptr;  // only its type counts
  static_assert(All::kCount <= UINT8_MAX);
  template <class T>
  detail::Stored<T>& stored() {
    return *std::launder(reinterpret_cast<detail::Stored<T>*>(bytes_));
  }
  template <class T, class... From>
  void make(From&&... from) {
    index_ = All::template kIndexOf<T>;
    if constexpr (detail::kBoxed<T>)
      new (bytes_) std::unique_ptr<T>(new T(std::forward<From>(from)...));
    else
      new (bytes_) T(std::forward<From>(from)...);
  }
  // Like visit(), but with the box of a large kind.
  template <class Fn, class... T>
  void visit_stored(Fn fn, const Kinds<T...>*) {
    static constexpr void (*kCalls[])(Fn&,
                                      OneOf&) = {[](Fn& call, OneOf& self) { call(self.stored<T>()); }...};
    kCalls[index_](fn, *this);
  }
  void take(OneOf&& other);
  void clear();

  alignas(All::kAlignment) std::byte bytes_[All::kBytes];
  std::uint8_t index_ = 0;
};

// Defined outside the class, so that `extern template` holds for them.

template <class List>
OneOf<List>::OneOf() {
  make<decltype(detail::first_kind(kList))>();
}
template <class List>
OneOf<List>::OneOf(const OneOf& other) {
  other.visit([this]<class T>(const T& value) { this->template make<T>(value); });
}
template <class List>
OneOf<List>::OneOf(OneOf&& other) noexcept {
  take(std::move(other));
}
template <class List>
OneOf<List>& OneOf<List>::operator=(const OneOf& other) {
  if (this != &other) *this = OneOf(other);
  return *this;
}
template <class List>
OneOf<List>& OneOf<List>::operator=(OneOf&& other) noexcept {
  if (this == &other) return *this;
  clear();
  take(std::move(other));
  return *this;
}
template <class List>
OneOf<List>::~OneOf() {
  clear();
}
template <class List>
void OneOf<List>::take(OneOf&& other) {
  index_ = other.index_;
  other.visit_stored([this]<class T>(T& value) { new (bytes_) T(std::move(value)); }, kList);
}
template <class List>
void OneOf<List>::clear() {
  visit_stored([]<class T>(T& value) { value.~T(); }, kList);
}

}  // namespace core
