// SPDX-License-Identifier: MPL-2.0
#include "core/vault/secret.h"

#include <algorithm>

#include "core/base/fields.h"

namespace core::vault {
namespace {

constexpr Duration kRefreshMin = std::chrono::seconds(1);
// Version 1 of the KV engine names a lease time although values may change at any moment. Only a short one
// was set by the user.
constexpr Duration kKeyLeaseMost = std::chrono::minutes(10);

struct SecretAuth {
  std::string token, accessor;
  std::vector<std::string> policies;
  std::map<std::string, std::string> metadata;
  std::int64_t lease_seconds = 0;
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("client_token", &SecretAuth::token);
    visit("accessor", &SecretAuth::accessor);
    visit("policies", &SecretAuth::policies);
    visit("metadata", &SecretAuth::metadata);
    visit("lease_duration", &SecretAuth::lease_seconds);
    visit("renewable", &SecretAuth::renewable);
  }
};

struct SecretWrapping {
  std::string token, created, accessor;
  std::int64_t ttl = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("token", &SecretWrapping::token);
    visit("ttl", &SecretWrapping::ttl);
    visit("creation_time", &SecretWrapping::created);
    visit("wrapped_accessor", &SecretWrapping::accessor);
  }
};

tmpl::Value value_of(const std::optional<SecretAuth>& auth) {
  using tmpl::Value;
  constexpr std::string_view kType = "*dependency.SecretAuth";
  if (!auth) return Value::nil(kType);
  Value::Map metadata;
  for (const auto& [key, text] : auth->metadata) metadata.emplace(key, Value(text));
  return {Value::Record{{{"ClientToken", Value(auth->token)},
                         {"Accessor", Value(auth->accessor)},
                         {"Policies", tmpl::texts(auth->policies)},
                         {"Metadata", Value(std::move(metadata), tmpl::type::kTextMap)},
                         {"LeaseDuration", Value(auth->lease_seconds)},
                         {"Renewable", Value(auth->renewable)}}},
          kType};
}

tmpl::Value value_of(const std::optional<SecretWrapping>& wrapping) {
  using tmpl::Value;
  constexpr std::string_view kType = "*dependency.SecretWrapInfo";
  if (!wrapping) return Value::nil(kType);
  return {Value::Record{{{"Token", Value(wrapping->token)},
                         {"TTL", Value(wrapping->ttl)},
                         {"CreationTime", Value(wrapping->created)},
                         {"WrappedAccessor", Value(wrapping->accessor)}}},
          kType};
}

struct SecretHead {
  std::string request_id, lease_id;
  std::int64_t lease_seconds = 0;
  bool renewable = false;
  std::vector<std::string> warnings;
  std::optional<SecretAuth> auth;
  std::optional<SecretWrapping> wrapping;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("warnings", &SecretHead::warnings);
    visit("auth", &SecretHead::auth);
    visit("wrap_info", &SecretHead::wrapping);
    visit("request_id", &SecretHead::request_id);
    visit("lease_id", &SecretHead::lease_id);
    visit("lease_duration", &SecretHead::lease_seconds);
    visit("renewable", &SecretHead::renewable);
  }
};

struct MountOptions {
  std::string version;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("version", &MountOptions::version);
  }
};
struct MountData {
  std::string path, type;
  std::optional<MountOptions> options;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("path", &MountData::path);
    visit("type", &MountData::type);
    visit("options", &MountData::options);
  }
};
struct MountBody {
  MountData data;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("data", &MountBody::data);
  }
};

Error unreadable() { return {Errc::unavailable, "Vault: cannot parse the answer"}; }

}  // namespace

Result<Mount> parse_mount(const std::string& body) {
  const auto read = from_json<MountBody>(body);
  if (!read.ok()) return unreadable();
  return Mount{read->data.path, read->data.options && read->data.options->version == "2"};
}

std::string path_in(const Mount& mount, const std::string& path, bool list) {
  // The path may begin with a namespace that the mount's name lacks.
  const auto at = ("/" + path + "/").find("/" + mount.name);
  if (!mount.versioned || at == std::string::npos) return path;
  const auto rest = (path + "/").substr(at + mount.name.size());
  if (rest.starts_with("metadata/") ||
      (!list && (rest.starts_with("data/") || rest.starts_with("subkeys/")) && rest != "data/"))
    return path;
  auto out = path.substr(0, at) + mount.name + (list ? "metadata/" : "data/") + rest;
  out.pop_back();
  return out;
}

// Returns how long data without a lease stays valid; 0 if unknown. Certificates and credentials contain that
// time, and reading them earlier would issue new ones.
static Duration stays_for(const json::Value& data, WallTime now) {
  if (data.kind() != json::Kind::object) return {};
  const auto seconds = [&](const char* name) {
    std::int64_t out = 0;
    const auto found = data.find(name);
    if (!found.present || !decode(found.value, out).ok()) out = 0;
    return std::chrono::seconds(out);
  };
  // Certificates and AppRole ids are renewed before they expire, static credentials after Vault changed them.
  if (const auto end = seconds("expiration"); data.find("certificate").present && end.count() > 0)
    return (WallTime{std::chrono::nanoseconds(end).count()} - now) * 7 / 8;
  if (const auto left = seconds("secret_id_ttl"); data.find("secret_id").present) return left * 7 / 8;
  return seconds("rotation_period").count() > 0 ? seconds("ttl") + std::chrono::seconds(1)
                                                : std::chrono::seconds(0);
}

Result<LeasedSecret> parse_secret(const std::string& body, WallTime now) {
  const auto document = json::parse(body, {.bytes = body.size()});
  SecretHead head;
  if (!document.ok() || document->root().kind() != json::Kind::object || !decode(document->root(), head).ok())
    return unreadable();
  const auto data = document->root().find("data");
  if (!data.present) return unreadable();
  LeasedSecret out;
  out.lease = {.request = head.request_id,
               .id = head.lease_id,
               .seconds = head.lease_seconds,
               .renewable = head.renewable};
  out.value = tmpl::secret(data.value.is_null() ? tmpl::Value(tmpl::Value::Map(), tmpl::type::kAnyMap)
                                                : tmpl::from_json(data.value, {.keep_digits = true}),
                           out.lease, value_of(head.auth), value_of(head.wrapping), head.warnings);
  // A token is replaced by a new one before it expires.
  const Duration lease = std::chrono::seconds(head.auth ? head.auth->lease_seconds : head.lease_seconds);
  const bool leased = !head.lease_id.empty() || head.auth || lease < kKeyLeaseMost;
  const auto lasts = leased && lease.count() > 0 ? lease / 2 : stays_for(data.value, now);
  if (lasts.count() != 0) out.refresh = std::max(lasts, kRefreshMin);
  return out;
}

Result<tmpl::Value> parse_list(const std::string& body) {
  const auto document = json::parse(body, {.bytes = body.size()});
  if (!document.ok() || document->root().kind() != json::Kind::object) return unreadable();
  const auto data = document->root().find("data");
  std::vector<std::string> names;
  if (data.present && data.value.kind() == json::Kind::object)
    if (const auto keys = data.value.find("keys"); keys.present && !decode(keys.value, names).ok())
      return unreadable();
  std::sort(names.begin(), names.end());
  return tmpl::texts(std::move(names));
}

Request renew_request(const std::string& lease_id, Duration increment) {
  json::Writer body;
  body.begin_object();
  body.key("lease_id");
  body.string(lease_id);
  body.key("increment");
  body.int64(std::chrono::duration_cast<std::chrono::seconds>(increment).count());
  body.end_object();
  return {.method = Request::Method::put, .path = "sys/leases/renew", .body = body.take()};
}

Result<LeaseRenewal> parse_renewal(const std::string& body) {
  const auto head = from_json<SecretHead>(body);
  if (!head.ok()) return unreadable();
  return LeaseRenewal{std::chrono::seconds(head->lease_seconds), head->renewable};
}

}  // namespace core::vault
