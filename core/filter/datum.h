// SPDX-License-Identifier: MPL-2.0
// An object as filters access it: its members by their names in the API, with their types. A Datum refers to
// the object, which must outlive it.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>

#include "core/base/fields.h"
#include "core/base/text/integer.h"

namespace core::filter {

enum class Kind {
  nothing,  // a null pointer, or an empty optional
  boolean,
  integer,
  natural,
  real,
  text,
  list,
  map,
  object,
  opaque,  // JSON stored as text, whose parts cannot be selected
};

class Datum;

struct Composite {
  Kind kind = Kind::list;
  Kind elements = Kind::opaque;  // the type of a list's elements, also if it is empty
  std::size_t size = 0;          // of a list or map
  const void* at = nullptr;
  // The object's member, the map's entry or the list's element (by its number) of that name.
  std::optional<Datum> (*find)(const void* at, std::string_view name) = nullptr;
  Datum (*element)(const void* at, std::size_t i) = nullptr;  // of a list
  std::shared_ptr<const void> unpacked = {};  // holds what `at` points into, if that is not the object
};

class Datum {
 public:
  using Value =
      std::variant<std::monostate, bool, std::int64_t, std::uint64_t, double, std::string, Composite>;

  Datum(Kind kind, Value value) : kind_(kind), value_(std::move(value)) {}
  Kind kind() const { return kind_; }
  // REQUIRES: T is the type that stores this kind.
  template <class T>
  const T& as() const {
    return std::get<T>(value_);
  }
  // The same, which keeps alive the copy that it is a part of.
  Datum part_of(const std::shared_ptr<const void>& unpacked) && {
    if (auto* const whole = std::get_if<Composite>(&value_); whole != nullptr && !whole->unpacked)
      whole->unpacked = unpacked;
    return std::move(*this);
  }

 private:
  Kind kind_;
  Value value_;
};

namespace detail {

template <class T>
concept Pointer = requires(const T& t) {
  *t;
};
template <class T>
concept Packed = requires(const T& t) {  // core/model/alloc/packed_states.h
  t.unpack();
};
template <class T>
concept Texts = requires(const T& t, std::string_view key) {  // core/base/containers/string_map.h
  { t.find(key) } -> std::same_as<std::optional<std::string_view>>;
};
template <class T>
inline constexpr bool kIsList = false;
template <class T>
inline constexpr bool kIsList<std::vector<T>> = true;
template <class T>
inline constexpr bool kIsMap = false;
template <class K, class T>
inline constexpr bool kIsMap<std::map<K, T>> = true;
template <class T>
inline constexpr bool kIsWord = false;  // a struct that holds one text
template <class Tag>
inline constexpr bool kIsWord<Id<Tag>> = true;
template <class T>
inline constexpr bool kIsOrdinal = false;
template <class Tag>
inline constexpr bool kIsOrdinal<Ordinal<Tag>> = true;

template <class T>
constexpr Kind kind_of() {
  if constexpr (std::same_as<T, bool>)
    return Kind::boolean;
  else if constexpr (std::signed_integral<T> || std::same_as<T, Duration> || std::same_as<T, WallTime>)
    return Kind::integer;
  else if constexpr (std::unsigned_integral<T> || kIsOrdinal<T>)
    return Kind::natural;
  else if constexpr (std::floating_point<T>)
    return Kind::real;
  else if constexpr (std::convertible_to<T, std::string_view> || std::same_as<T, Timestamp> || kIsWord<T> ||
                     HasWords<T>)
    return Kind::text;
  else if constexpr (kIsList<T>)
    return Kind::list;
  else if constexpr (kIsMap<T> || Texts<T>)
    return Kind::map;
  else if constexpr (HasFields<T>)
    return Kind::object;
  else if constexpr (Pointer<T>)
    return kind_of<std::remove_cvref_t<decltype(*std::declval<const T&>())>>();
  else
    return Kind::opaque;
}

template <class T>
std::string text_of(const T& value) {
  if constexpr (std::same_as<T, Timestamp>)
    return value.at.set() ? format_rfc3339(value.at) : "";
  else if constexpr (kIsWord<T>)
    return value.text;
  else if constexpr (HasWords<T>)
    return std::string(to_word(value));
  else
    return std::string(value);
}

template <class T>
std::optional<Datum> find_in(const void* at, std::string_view name);
template <class T>
Datum element_of(const void* at, std::size_t i);

}  // namespace detail

template <class T>
Datum see(const T& value) {
  constexpr Kind kind = detail::kind_of<T>();
  if constexpr (detail::Packed<T>) {
    const auto unpacked = std::make_shared<const decltype(value.unpack())>(value.unpack());
    return see(*unpacked).part_of(unpacked);
  } else if constexpr (kind == Kind::opaque)
    return {kind, {}};
  else if constexpr (detail::Pointer<T>) {
    if constexpr (requires { static_cast<bool>(value); })
      if (!value) return {Kind::nothing, {}};
    return see(*value);
  } else if constexpr (kind == Kind::boolean)
    return {kind, value};
  else if constexpr (std::same_as<T, Duration>)
    return {kind, std::int64_t{value.count()}};
  else if constexpr (std::same_as<T, WallTime>)
    return {kind, value.ns};
  else if constexpr (std::integral<T>)
    return {kind,
            static_cast<std::conditional_t<std::signed_integral<T>, std::int64_t, std::uint64_t>>(value)};
  else if constexpr (kind == Kind::natural)
    return {kind, std::uint64_t{value.value}};
  else if constexpr (kind == Kind::real)
    return {kind, double{value}};
  else if constexpr (kind == Kind::text)
    return {kind, detail::text_of(value)};
  else {
    Composite out{.kind = kind, .at = &value, .find = detail::find_in<T>};
    if constexpr (kind != Kind::object) out.size = value.size();
    if constexpr (kind == Kind::list) {
      out.elements = detail::kind_of<typename T::value_type>();
      out.element = detail::element_of<T>;
    }
    return {kind, out};
  }
}

namespace detail {

template <class T>
Datum element_of(const void* at, std::size_t i) {
  return see((*static_cast<const T*>(at))[i]);
}

template <class T>
std::optional<Datum> find_in(const void* at, std::string_view name) {
  const T& value = *static_cast<const T*>(at);
  std::optional<Datum> found;
  if constexpr (kIsList<T>) {
    if (const auto i = parse_integer<std::size_t>(name); i && *i < value.size()) found = see(value[*i]);
  } else if constexpr (kIsMap<T>) {
    typename T::key_type key;
    core::detail::set_key(key, name);
    if (const auto entry = value.find(key); entry != value.end()) found = see(entry->second);
  } else if constexpr (Texts<T>) {
    if (const auto text = value.find(name)) found = see(*text);
  } else {
    each_field(value, [&](std::string_view member, const auto& of) {
      if (!found && member == name) found = see(of);
    });
  }
  return found;
}

}  // namespace detail
}  // namespace core::filter
