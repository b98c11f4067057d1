// SPDX-License-Identifier: MPL-2.0
// Access control lists as the state stores them: policies, roles (sets of policies), and tokens, which have
// policies and roles. Only the digest of a token's secret is stored, as the name of a separate record that
// leads to the token. core/acl interprets the rules.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/limits.h"
#include "core/model/access/workload.h"
#include "core/model/record.h"

namespace core::model {

// Whether a policy, a role or an auth method may have this name.
inline bool is_acl_name(std::string_view name) {
  return !name.empty() && name.size() <= limits::kAclNameMax &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-';
         });
}

struct AclPolicy {
  static constexpr RecordKind kKind = RecordKind::acl_policy;
  std::string name, description, rules;
  std::optional<Workload> tasks;  // that have it without a token
  std::string hash;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &AclPolicy::name);
    visit("Description", &AclPolicy::description);
    visit("Rules", &AclPolicy::rules);
    visit("JobACL", &AclPolicy::tasks);
    visit("Hash", &AclPolicy::hash);
  }
  std::string_view record_name() const { return name; }
};

struct AclLink {  // to a policy by name, or to a role by id or name
  std::string id, name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &AclLink::id);
    visit("Name", &AclLink::name);
  }
};

struct AclRole {
  static constexpr RecordKind kKind = RecordKind::acl_role;
  std::string id, name, description;
  std::vector<AclLink> policies;
  std::string hash;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &AclRole::id);
    visit("Name", &AclRole::name);
    visit("Description", &AclRole::description);
    visit("Policies", &AclRole::policies);
    visit("Hash", &AclRole::hash);
  }
  std::string_view record_name() const { return id; }
};

inline constexpr std::string_view kManagementToken = "management";
inline constexpr std::string_view kClientToken = "client";

// How soon and how late a new token may expire.
struct TokenLifetimes {
  Duration least = 1min, most = 24h;
};

struct AclToken {
  static constexpr RecordKind kKind = RecordKind::acl_token;
  std::string accessor_id, name, type;
  std::vector<std::string> policies;
  std::vector<AclLink> roles;
  bool global = false;
  Timestamp create_time, expiration_time;  // expiration_time unset: never expires
  std::string expiration_ttl;              // as requested
  std::string hash;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &AclToken::accessor_id);
    visit("Name", &AclToken::name);
    visit("Type", &AclToken::type);
    visit("Policies", &AclToken::policies);
    visit("Roles", &AclToken::roles);
    visit("Global", &AclToken::global);
    visit("CreateTime", &AclToken::create_time);
    visit("ExpirationTime", &AclToken::expiration_time);
    visit("ExpirationTTL", &AclToken::expiration_ttl);
    visit("Hash", &AclToken::hash);
  }
  std::string_view record_name() const { return accessor_id; }
};

// The record's name is the digest of a token's secret.
struct AclSecret {
  std::string accessor_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &AclSecret::accessor_id);
  }
};
inline Record secret_record(std::string digest, const std::string& accessor_id) {
  return {.kind = RecordKind::acl_secret,
          .name = std::move(digest),
          .doc = {to_json(AclSecret{accessor_id})},
          .create_index = {},
          .modify_index = {}};
}

// Stands for a token, once and for a short time, so that a link can hand it to a browser. Also a record of
// the kind acl_secret, named kOneTimePrefix and the digest of the one-time secret, which alone opens
// `sealed`.
inline constexpr std::string_view kOneTimePrefix = "one-time/";
struct AclOneTime {
  std::string accessor_id;
  std::string sealed;  // base64; the token's own secret
  Timestamp expires_at;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AccessorID", &AclOneTime::accessor_id);
    visit("Sealed", &AclOneTime::sealed);
    visit("ExpiresAt", &AclOneTime::expires_at);
  }
};

// Exists once the first token was created. To bootstrap again, an operator gives this record's modify index.
inline const RecordKey kBootstrapRecord{RecordKind::acl_bootstrap, "bootstrap"};

}  // namespace core::model
