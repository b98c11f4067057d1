// SPDX-License-Identifier: MPL-2.0
#include "core/acl/sign_in.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/base/text/utf8.h"
#include "core/filter/filter.h"

namespace core::acl {
namespace {

using json::Kind;
using json::Value;

// Value::find() also takes names that differ in case, but "Sub" is not the claim "sub".
std::optional<Value> exact_member(Value object, std::string_view name) {
  if (object.kind() == Kind::array) {
    const auto i = parse_integer<std::size_t>(name);
    return i && *i < object.size() ? std::optional(object.element(*i)) : std::nullopt;
  }
  if (object.kind() != Kind::object) return std::nullopt;
  for (std::size_t i = 0; i < object.size(); ++i)
    if (object.name(i) == name) return object.member(i);
  return std::nullopt;
}

// A part of a JSON pointer (RFC 6901): "~1" stands for "/", "~0" for "~".
std::string pointer_part(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool escaped = text[i] == '~' && i + 1 < text.size() && (text[i + 1] == '0' || text[i + 1] == '1');
    out += !escaped ? text[i] : text[i + 1] == '0' ? '~' : '/';
    if (escaped) ++i;
  }
  return out;
}

std::optional<std::string> text_of_claim(Value claim) {
  switch (claim.kind()) {
    case Kind::string:
      return std::string(claim.string());
    case Kind::boolean:
      return claim.boolean() ? "true" : "false";
    case Kind::number:
      if (const auto whole = claim.int64(); whole.ok()) return std::to_string(*whole);
      return claim.text();
    case Kind::null:
    case Kind::array:
    case Kind::object:
      return std::nullopt;
  }
  UNREACHABLE();
}

Error unusable(const std::string& claim, const char* as) {
  return {Errc::denied, "the claim " + quoted(claim) + " of the token cannot be used as " + as};
}

// An error means that the selector asks for something that this person does not have.
bool selects(const std::string& selector, const Claims& claims) {
  if (selector.empty()) return true;
  const auto filter = filter::Filter::parse(selector);
  const auto chosen = filter.ok() ? filter->matches(claims) : Result<bool>(false);
  return chosen.ok() && *chosen;
}

model::Values named_values(const Claims& claims) {
  model::Values out;
  for (const auto& [name, value] : claims.value) out["value." + name] = value;
  return out;
}

}  // namespace

std::optional<Value> claim_of(Value claims, std::string_view name) {
  std::optional<Value> at = claims;
  if (!name.starts_with('/')) {
    at = exact_member(claims, name);
  } else {
    while (at && !name.empty()) {
      name.remove_prefix(1);
      const auto end = std::min(name.find('/'), name.size());
      at = exact_member(*at, pointer_part(name.substr(0, end)));
      name.remove_prefix(end);
    }
  }
  return at && !at->is_null() ? at : std::nullopt;
}

Result<Claims> mapped(const model::AuthConfig& config, Value claims) {
  Claims out;
  for (const auto& [claim, name] : config.claims) {
    const auto found = claim_of(claims, claim);
    if (!found) continue;
    auto text = text_of_claim(*found);
    if (!text) return unusable(claim, "a single value");
    out.value[name] = std::move(*text);
  }
  for (const auto& [claim, name] : config.list_claims) {
    const auto found = claim_of(claims, claim);
    if (!found) continue;
    // Some providers send a list of one as that one.
    const bool many = found->kind() == Kind::array;
    auto& list = out.list[name];
    for (std::size_t i = 0; i < (many ? found->size() : 1); ++i) {
      auto text = text_of_claim(many ? found->element(i) : *found);
      if (!text) return unusable(claim, "a list");
      if (!text->empty()) list.push_back(std::move(*text));
    }
  }
  return out;
}

Bindings bind(const std::vector<model::BindingRule>& rules, const Claims& claims) {
  // As in Nomad: providers differ in how they spell groups, and names of roles are mostly lower case.
  auto values = named_values(claims);
  for (auto& [name, value] : values)
    std::transform(value.begin(), value.end(), value.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  Bindings out;
  for (const auto& rule : rules) {
    if (!selects(rule.selector, claims)) continue;
    if (rule.bind_type == model::kBindManagement) out.manages = true;
    auto name = model::filled_in(rule.bind_name, values);
    if (!name.ok() || name->empty()) continue;
    if (rule.bind_type == model::kBindRole)
      out.roles.insert(std::move(*name));
    else if (rule.bind_type == model::kBindPolicy)
      out.policies.insert(std::move(*name));
  }
  return out;
}

std::string user_name(json::Value claims) {
  for (const auto name : {"email", "preferred_username", "sub"})
    if (const auto claim = claim_of(claims, name);
        claim && claim->kind() == json::Kind::string && !claim->string().empty())
      return utf8::repaired(claim->string().substr(0, limits::kAclTextMax));
  return "";
}

std::string token_name(const model::AuthMethod& method, const Claims& claims) {
  auto values = named_values(claims);
  values["auth_method_type"] = method.type;
  values["auth_method_name"] = method.name;
  if (!method.token_name_format.empty())
    if (auto name = model::filled_in(method.token_name_format, values); name.ok()) return std::move(*name);
  return method.type + "-" + method.name;
}

}  // namespace core::acl
