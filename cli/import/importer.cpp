// SPDX-License-Identifier: MPL-2.0
#include "cli/import/importer.h"

#include "core/base/limits.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace cli::takeover {
namespace {

using core::json::Kind;

core::Result<core::json::Document> parsed(const std::string& json) {
  return core::json::parse(json, {.bytes = core::limits::kImportedObjectBytesMax});
}

std::vector<Object> objects_in(core::json::Value array) {
  std::vector<Object> out;
  for (std::size_t i = 0; array.kind() == Kind::array && i < array.size(); ++i)
    out.emplace_back(array.element(i));
  return out;
}

// Members are sorted, and empty values are left out. In a map of strings an empty one counts.
std::string canonical_json(core::json::Value value, bool keeps_empty = false) {
  std::string out;
  if (value.kind() == Kind::array) {
    for (std::size_t i = 0; i < value.size(); ++i) out += "[" + canonical_json(value.element(i)) + "]";
  } else if (value.kind() == Kind::object) {
    std::map<std::string, std::string> sorted;
    for (std::size_t i = 0; i < value.size(); ++i)
      sorted[std::string(value.name(i))] =
          canonical_json(value.member(i), value.name(i) == "Items" || value.name(i) == "Meta");
    for (const auto& [name, text] : sorted)
      if (keeps_empty || !text.empty()) out += "{" + core::to_json(name) + text + "}";
  } else {
    out = value.text();
  }
  return out == "null" || out == "false" || out == "0" || out == "\"\"" || out == "\"0s\"" ? "" : out;
}

core::Result<std::vector<Object>> all_pages(const Api& api, const std::string& path,
                                            Api::Parameters parameters) {
  std::vector<Object> out;
  for (std::string next;;) {
    auto asked = parameters;
    if (!next.empty()) asked.emplace_back("next_token", next);
    const auto page = api.get(path, std::move(asked));
    if (!page.ok() && (page.error().code == core::Errc::not_found ||
                       page.error().detail.ends_with("(ACL support disabled)")))
      return out;
    if (!page.ok()) return core::within(api.address() + path, page.error());
    for (auto& object : objects_in(page->body.root())) out.push_back(std::move(object));
    next = page->next_token;
    if (next.empty()) return out;
  }
}

core::Result<std::optional<Object>> one_object(const Api& api, const std::string& path,
                                               Api::Parameters parameters) {
  const auto reply = api.get(path, std::move(parameters));
  if (reply.ok()) return std::optional(Object(reply->body.root()));
  if (reply.error().code == core::Errc::not_found) return std::optional<Object>();
  return core::within(api.address() + path, reply.error());
}

}  // namespace

std::optional<Release> release_of_agent(const Api& api) {
  const auto self = api.get("/v1/agent/self");
  if (!self.ok()) return std::nullopt;
  // Before Nomad 0.7 the version is a string.
  const auto config = Object(self->body.root()).object("config");
  const auto nested = config.object("Version").text("Version");
  const auto version = nested.empty() ? config.text("Version") : nested;
  const auto parts = core::ascii::split(version, '.');
  if (parts.size() < 2) return std::nullopt;
  const auto major = core::parse_integer<std::uint64_t>(parts[0]),
             minor = core::parse_integer<std::uint64_t>(parts[1]);
  return major && minor ? std::optional(Release{*major, *minor}) : std::nullopt;
}

Object::Object(core::json::Value value) {
  for (std::size_t i = 0; value.kind() == Kind::object && i < value.size(); ++i)
    if (!value.member(i).is_null()) members_[std::string(value.name(i))] = value.member(i).text();
}

std::string Object::text(const std::string& name) const {
  const auto found = members_.find(name);
  if (found == members_.end()) return "";
  const auto value = parsed(found->second);
  return value.ok() && value->root().kind() == Kind::string ? std::string(value->root().string())
                                                            : found->second;
}

Object Object::object(const std::string& name) const {
  const auto value = parsed(text(name));
  return value.ok() ? Object(value->root()) : Object();
}

std::vector<Object> Object::list(const std::string& name) const {
  const auto value = parsed(text(name));
  return value.ok() ? objects_in(value->root()) : std::vector<Object>();
}

Object Object::only(std::string_view names) const {
  Object out;
  for (const auto name : core::ascii::fields(names))
    if (const auto found = members_.find(std::string(name)); found != members_.end())
      out.members_.insert(*found);
  return out;
}

std::string Object::json() const {
  std::string out;
  for (const auto& [name, value] : members_)
    out += (out.empty() ? "" : ",") + core::to_json(name) + ":" + value;
  return "{" + out + "}";
}

bool Object::is_equivalent(const Object& other) const {
  const auto a = parsed(json()), b = parsed(other.json());
  return a.ok() && b.ok() && canonical_json(a->root()) == canonical_json(b->root());
}

core::Result<std::vector<Object>> Importer::list_in_source(const std::string& path,
                                                           Api::Parameters parameters) const {
  return all_pages(source_, path, std::move(parameters));
}

core::Result<std::vector<Object>> Importer::list_in_target(const std::string& path,
                                                           Api::Parameters parameters) const {
  return all_pages(target_, path, std::move(parameters));
}

core::Result<std::optional<Object>> Importer::find_in_source(const std::string& path,
                                                             Api::Parameters parameters) const {
  return one_object(source_, path, std::move(parameters));
}

core::Result<std::optional<Object>> Importer::find_in_target(const std::string& path,
                                                             Api::Parameters parameters) const {
  return one_object(target_, path, std::move(parameters));
}

core::Status Importer::import_object(const Wanted& wanted) {
  Item item{wanted.kind, wanted.name, wanted.present ? Outcome::updated : Outcome::imported, wanted.note};
  if (wanted.present && wanted.present->is_equivalent(wanted.object)) item.outcome = Outcome::same;
  if (item.outcome != Outcome::same && !dry_) {
    const auto written =
        target_.put(wanted.path, wanted.body.empty() ? wanted.object.json() : wanted.body, wanted.parameters);
    if (!written.ok() && written.error().code == core::Errc::unavailable) return written.error();
    if (!written.ok() || written->conflict)
      item = {wanted.kind, wanted.name, Outcome::refused,
              written.ok() ? "it was changed in the target during the import" : written.error().detail};
  }
  note(std::move(item));
  return core::ok_status();
}

}  // namespace cli::takeover
