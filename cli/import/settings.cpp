// SPDX-License-Identifier: MPL-2.0
// Imports namespaces, node pools, the scheduler's settings, access control and variables.
#include <algorithm>

#include "cli/import/importer.h"
#include "core/base/id.h"
#include "core/base/text/integer.h"
#include "net/uv/loop.h"

namespace cli::takeover {
namespace {

std::optional<Object> members_of(const std::optional<Object>& object, std::string_view names) {
  return object ? std::optional(object->only(names)) : std::nullopt;
}

// Both clusters have objects of this kind under the same path, which ends with their name.
struct NamedKind {
  const char *kind, *list, *one, *members;
};

core::Status import_named(Importer& importer, const NamedKind& kind) {
  TRY(const auto all, importer.list_in_source(kind.list));
  for (const auto& stub : all) {
    const auto name = stub.text("Name"), path = kind.one + path_id(name);
    if (std::string_view(kind.kind) == "node pool" && (name == "all" || name == "default")) continue;
    TRY(const auto source, importer.find_in_source(path));
    TRY(const auto present, importer.find_in_target(path));
    if (source)
      TRY(importer.import_object({kind.kind,
                                  name,
                                  source->only(kind.members),
                                  members_of(present, kind.members),
                                  path,
                                  {},
                                  {},
                                  source->text("Quota").empty() ? "" : "without its quota"}));
  }
  return core::ok_status();
}

core::Status import_scheduler(Importer& importer) {
  constexpr const char* kPath = "/v1/operator/scheduler/configuration";
  // PauseEvalBroker and RejectJobRegistration are not imported: they may be set to freeze the source.
  constexpr std::string_view kMembers = "SchedulerAlgorithm PreemptionConfig MemoryOversubscriptionEnabled";
  TRY(const auto source, importer.find_in_source(kPath));
  TRY(const auto present, importer.find_in_target(kPath));
  if (!source || !present) return core::ok_status();
  return importer.import_object({"scheduler", "configuration",
                                 source->object("SchedulerConfig").only(kMembers),
                                 present->object("SchedulerConfig").only(kMembers), kPath});
}

// Roles get other ids in the target, so links go by name.
Object linked_by_name(Object object, const std::string& member) {
  std::vector<std::string> links;
  for (const auto& link : object.list(member)) links.push_back(link.only("Name").json());
  std::ranges::sort(links);
  std::string json;
  for (const auto& link : links) json += (json.empty() ? "" : ",") + link;
  object.set(member, "[" + json + "]");
  return object;
}

core::Status import_roles(Importer& importer) {
  const auto essential = [](const Object& role) {
    return linked_by_name(role.only("Name Description Policies"), "Policies");
  };
  TRY(const auto all, importer.list_in_source("/v1/acl/roles"));
  for (const auto& role : all) {
    TRY(const auto present, importer.find_in_target("/v1/acl/role/name/" + path_id(role.text("Name"))));
    auto body = essential(role);
    if (present) body.set("ID", core::to_json(present->text("ID")));
    TRY(importer.import_object({"role",
                                role.text("Name"),
                                essential(role),
                                present ? std::optional(essential(*present)) : std::nullopt,
                                present ? "/v1/acl/role/" + present->text("ID") : "/v1/acl/role",
                                {},
                                body.json()}));
  }
  return core::ok_status();
}

core::Status import_tokens(Importer& importer) {
  const auto essential = [](const Object& token) {
    return linked_by_name(token.only("AccessorID Name Type Policies Roles Global"), "Roles");
  };
  TRY(const auto all, importer.list_in_source("/v1/acl/tokens"));
  for (const auto& stub : all) {
    const auto id = stub.text("AccessorID"), path = "/v1/acl/token/" + path_id(id);
    const auto name = id.substr(0, kShortId) + " " + stub.text("Name");
    if (const auto end = core::parse_rfc3339(stub.text("ExpirationTime"));
        end.ok() && *end <= net::uv::Loop().wall()) {
      importer.note({"token", name, Outcome::left_out, "it has expired"});
      continue;
    }
    TRY(const auto source, importer.find_in_source(path));
    TRY(const auto present, importer.find_in_target(path));
    if (!source) continue;
    if (!present && !core::is_uuid(source->text("SecretID"))) {
      importer.note({"token", name, Outcome::left_out, "the source does not show its secret"});
      continue;
    }
    auto body = essential(*source);
    if (!present)
      for (const auto* member : {"SecretID", "ExpirationTime"})
        if (!source->text(member).empty()) body.set(member, core::to_json(source->text(member)));
    TRY(importer.import_object({"token",
                                name,
                                essential(*source),
                                present ? std::optional(essential(*present)) : std::nullopt,
                                present ? path : "/v1/acl/token",
                                {},
                                body.json()}));
  }
  return core::ok_status();
}

core::Status import_auth_methods(Importer& importer) {
  constexpr std::string_view kMembers = "Name Type TokenLocality TokenNameFormat MaxTokenTTL Default Config";
  TRY(const auto all, importer.list_in_source("/v1/acl/auth-methods"));
  for (const auto& stub : all) {
    const auto name = stub.text("Name"), path = "/v1/acl/auth-method/" + path_id(name);
    TRY(const auto source, importer.find_in_source(path));
    TRY(const auto present, importer.find_in_target(path));
    if (!source) continue;
    Wanted wanted{"auth method", name, source->only(kMembers), members_of(present, kMembers),
                  present ? path : "/v1/acl/auth-method"};
    if (auto config = source->object("Config"); config.text("OIDCClientSecret") == "redacted") {
      if (present) {
        importer.note({wanted.kind, name, Outcome::left_out,
                       "it already exists in the target; an update would lose its client secret"});
        continue;
      }
      config.set("OIDCClientSecret", "\"not-imported\"");
      wanted.object.set("Config", config.json());
      wanted.note = "Nomad hides its OIDCClientSecret: set that with `nomad acl auth-method update`";
    }
    TRY(importer.import_object(wanted));
  }
  return core::ok_status();
}

// Rules get other ids in the target, so a rule counts as imported if the target has an equivalent one.
core::Status import_binding_rules(Importer& importer) {
  constexpr std::string_view kEffect = "AuthMethod Selector BindType BindName";
  std::vector<Object> rules_here;
  TRY(const auto stubs_here, importer.list_in_target("/v1/acl/binding-rules"));
  for (const auto& stub : stubs_here) {
    TRY(const auto rule, importer.find_in_target("/v1/acl/binding-rule/" + path_id(stub.text("ID"))));
    if (rule) rules_here.push_back(rule->only(kEffect));
  }
  TRY(const auto all, importer.list_in_source("/v1/acl/binding-rules"));
  for (const auto& stub : all) {
    TRY(const auto rule, importer.find_in_source("/v1/acl/binding-rule/" + path_id(stub.text("ID"))));
    if (!rule) continue;
    Wanted wanted{"binding rule",
                  rule->text("AuthMethod") + " to " + rule->text("BindType") + " " + rule->text("BindName"),
                  rule->only(kEffect),
                  std::nullopt,
                  "/v1/acl/binding-rule",
                  {},
                  rule->only("Description " + std::string(kEffect)).json()};
    for (const auto& other : rules_here)
      if (other.is_equivalent(wanted.object)) wanted.present = other;
    TRY(importer.import_object(wanted));
  }
  return core::ok_status();
}

// Nothing is deleted in the target, but a right that the source has taken back must not go unnoticed.
core::Status note_withdrawn(Importer& importer, const char* kind, const std::string& path,
                            const std::string& key) {
  TRY(const auto there, importer.list_in_source(path));
  TRY(const auto here, importer.list_in_target(path));
  for (const auto& object : here)
    if (std::ranges::none_of(there, [&](const Object& other) { return other.text(key) == object.text(key); }))
      importer.note({kind,
                     key == "Name" ? object.text(key)
                                   : object.text(key).substr(0, kShortId) + " " + object.text("Name"),
                     Outcome::left_out, "only in the target: delete it if the source has withdrawn it"});
  return core::ok_status();
}

core::Status import_variables(Importer& importer) {
  constexpr std::string_view kMembers = "Namespace Path Items";
  const auto modified = [](const Object& variable) {
    return core::parse_integer<std::int64_t>(variable.text("ModifyTime"));
  };
  TRY(const auto all, importer.list_in_source("/v1/vars", {{"namespace", "*"}}));
  for (const auto& stub : all) {
    const auto name = stub.text("Namespace") + "/" + stub.text("Path"), path = "/v1/var/" + stub.text("Path");
    Api::Parameters where{{"namespace", stub.text("Namespace")}};
    TRY(const auto source, importer.find_in_source(path, where));
    TRY(const auto present, importer.find_in_target(path, where));
    if (!source) continue;
    if (!source->text("Lock").empty()) {
      importer.note({"variable", name, Outcome::left_out, "it is a locked variable"});
    } else if (present && modified(*present) > modified(*source) &&
               !present->only(kMembers).is_equivalent(source->only(kMembers))) {
      importer.note(
          {"variable", name, Outcome::left_out, "it was changed in the target later than in the source"});
    } else {
      where.emplace_back("cas", present ? present->text("ModifyIndex") : "0");
      TRY(importer.import_object(
          {"variable", name, source->only(kMembers), members_of(present, kMembers), path, where}));
    }
  }
  return core::ok_status();
}

}  // namespace

core::Status import_settings(Importer& importer) {
  if (importer.source_has({1, 6}))
    TRY(import_named(importer, {"node pool", "/v1/node/pools", "/v1/node/pool/",
                                "Name Description Meta SchedulerConfiguration"}));
  if (importer.source_has({1, 0}))
    TRY(import_named(importer, {"namespace", "/v1/namespaces", "/v1/namespace/",
                                "Name Description Meta Capabilities NodePoolConfiguration"}));
  if (importer.source_has({0, 9})) TRY(import_scheduler(importer));
  TRY(import_named(importer,
                   {"policy", "/v1/acl/policies", "/v1/acl/policy/", "Name Description Rules JobACL"}));
  if (importer.source_has({1, 4})) TRY(import_roles(importer));
  TRY(import_tokens(importer));
  if (importer.source_has({1, 5})) {
    TRY(import_auth_methods(importer));
    TRY(import_binding_rules(importer));
  }
  TRY(note_withdrawn(importer, "policy", "/v1/acl/policies", "Name"));
  TRY(note_withdrawn(importer, "token", "/v1/acl/tokens", "AccessorID"));
  return importer.source_has({1, 4}) ? import_variables(importer) : core::ok_status();
}

}  // namespace cli::takeover
