// SPDX-License-Identifier: MPL-2.0
// Reads the bodies of requests. Members that are set but unknown here are refused by name: a client that
// misspells EnforceIndex or ExpirationTTL must not believe that it took effect.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "agent/http/api.h"
#include "core/base/fields.h"

namespace agent::http {

using Names = std::vector<std::string_view>;

// Errc::invalid: names the first member of `object` that is not in `known`. `where`: "" for the whole body,
// else the path of the object in it: "DrainSpec.".
core::Status check_names(const Call& call, core::json::Value object, const Names& known,
                         const std::string& where = "");

// Errc::too_large if the lists in the body have so many objects that decoding them would take far more memory
// than the body itself.
core::Status check_object_count(core::json::Value body);

// The same as check_names() for a T and all objects in it. `idle`: other members of the body that are
// accepted and ignored.
template <class T>
core::Status check_members(const Call& call, core::json::Value v, const Names& idle = {},
                           const std::string& where = "") {
  if constexpr (core::HasFields<T>) {
    if (v.kind() != core::json::Kind::object) return core::ok_status();
    auto known = idle;
    auto status = core::ok_status();
    T::fields([&](const char* name, auto member, auto...) {
      using Member = std::remove_cvref_t<decltype(std::declval<T&>().*member)>;
      known.emplace_back(name);
      if (const auto found = v.find(name); status.ok() && found.present)
        status = check_members<Member>(call, found.value, {}, where + name + ".");
    });
    return status.ok() ? check_names(call, v, known, where) : status;
  } else if constexpr (requires { typename T::value_type; }) {
    if constexpr (core::HasFields<typename T::value_type>) {
      if (v.kind() != core::json::Kind::array)
        return check_members<typename T::value_type>(call, v, {}, where);
      for (std::size_t i = 0; i < v.size(); ++i)
        TRY(check_members<typename T::value_type>(call, v.element(i), {}, where));
    }
  }
  return core::ok_status();
}

// The body as a T.
template <class T>
core::Result<T> body_as(const Call& call, const Names& idle = {}) {
  TRY(const auto document, call.body());
  TRY(check_object_count(document.root()));
  T out;
  TRY(core::decode(document.root(), out));
  TRY(check_members<T>(call, document.root(), idle));
  return out;
}

}  // namespace agent::http
