// SPDX-License-Identifier: MPL-2.0
// A struct lists its fields once, and is written, read and compared by that list:
//   template <class Visit> static void fields(Visit&& visit) {
//     visit("Attempts", &RestartPolicy::attempts);
//     visit("Delay", &RestartPolicy::delay, kSomeMark); }
// Marks after a member select it for functions such as same_marked(). fields.h has JSON and equality,
// binary_fields.h has bytes.
#pragma once

#include <type_traits>

namespace core {

// The mark of a member that JSON has only while it differs from its default.
struct OmittedIfUnused {};
inline constexpr OmittedIfUnused kOmittedIfUnused{};

namespace detail {
struct AnyVisit {
  void operator()(const char*, auto, auto...) const {}
};
}  // namespace detail

template <class T>
concept HasFields = requires(detail::AnyVisit v) {
  T::fields(v);
};

// Calls visit(name, member) for each field.
template <class T, class Visit>
requires HasFields<std::remove_const_t<T>>
void each_field(T& object, Visit&& visit) {
  std::remove_const_t<T>::fields(
      [&](const char* name, auto member, auto...) { visit(name, object.*member); });
}

}  // namespace core
