// SPDX-License-Identifier: MPL-2.0
#include "agent/http/request_body.h"

#include <algorithm>
#include <array>

#include "core/base/assert.h"
#include "core/base/limits.h"
#include "core/hcl/diagnostics.h"
#include "net/http/headers.h"

namespace agent::http {
namespace {

using core::json::Kind;
using core::json::Value;
using net::http::same_name;

// Members that clients get in answers, and send back with the changed object.
constexpr std::array<std::string_view, 6> kOfAnswers{"CreateIndex", "ModifyIndex", "CreateTime",
                                                     "ModifyTime",  "Hash",        "RulesJSON"};
// Members that the structs of Nomad's own libraries always have. Only the headers say who is asking.
constexpr std::array<std::string_view, 3> kOfRequests{"SecretID", "AuthToken", "NodeID"};

template <class Some>
bool is_one_of(const Some& names, std::string_view name) {
  return std::any_of(names.begin(), names.end(), [&](auto known) { return same_name(known, name); });
}

// Libraries send null, zero and empty members for what was not set.
bool says_something(Value v) {
  switch (v.kind()) {
    case Kind::null:
      return false;
    case Kind::boolean:
      return v.boolean();
    case Kind::number:
      return v.number() != 0;
    case Kind::string:
      return !v.string().empty();
    case Kind::array:
      for (std::size_t i = 0; i < v.size(); ++i)
        if (says_something(v.element(i))) return true;
      return false;
    case Kind::object:
      for (std::size_t i = 0; i < v.size(); ++i)
        if (says_something(v.member(i))) return true;
      return false;
  }
  UNREACHABLE();
}

// The region and the namespace are query parameters. A body may only repeat them.
bool repeats_query(const Call& call, std::string_view name, Value v) {
  if (v.kind() != Kind::string) return false;
  if (same_name(name, "Namespace")) return v.string() == call.ns();
  return same_name(name, "Region") && (v.string() == call.region() || v.string() == "global");
}

core::Error unknown_member(const std::string& where, std::string_view name, const Names& known) {
  const auto near = core::hcl::closest(name, known);
  return core::invalid(where + std::string(name) +
                       " is not a known field of this request, and nothing was changed" +
                       (near.empty() ? "" : "; did you mean " + std::string(near) + "?"));
}

// In a list of objects, null stands for one with default values.
std::size_t listed_objects(Value v) {
  std::size_t count = 0;
  if (v.kind() == Kind::object)
    for (std::size_t i = 0; i < v.size(); ++i) count += listed_objects(v.member(i));
  if (v.kind() == Kind::array)
    for (std::size_t i = 0; i < v.size(); ++i) {
      const auto element = v.element(i);
      count += listed_objects(element) + (element.kind() == Kind::object || element.is_null() ? 1 : 0);
    }
  return count;
}

}  // namespace

core::Status check_object_count(Value body) {
  if (listed_objects(body) <= core::limits::kListedObjectsMax) return core::ok_status();
  return core::Error{core::Errc::too_large, "the lists in the request body exceed the limit of " +
                                                std::to_string(core::limits::kListedObjectsMax) + " objects"};
}

core::Status check_names(const Call& call, Value object, const Names& known, const std::string& where) {
  if (object.kind() != Kind::object) return core::ok_status();
  for (std::size_t i = 0; i < object.size(); ++i) {
    const auto name = object.name(i);
    const auto value = object.member(i);
    if (is_one_of(known, name) || is_one_of(kOfAnswers, name) || !says_something(value)) continue;
    if (where.empty() && (is_one_of(kOfRequests, name) || repeats_query(call, name, value))) continue;
    return unknown_member(where, name, known);
  }
  return core::ok_status();
}

}  // namespace agent::http
