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

struct SecretHead {
  std::string request_id, lease_id;
  std::int64_t lease_seconds = 0;
  bool renewable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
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
  if (!mount.versioned || !path.starts_with(mount.name)) return path;
  const std::string part = list ? "metadata/" : "data/";
  const auto rest = path.substr(mount.name.size());
  return rest.starts_with(part) ? path : mount.name + part + rest;
}

// How long data without a lease stays as it is: certificates and credentials say that themselves. Reading
// them earlier would issue others. 0: they do not say.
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
  out.value = tmpl::secret(data.value, out.lease);
  const Duration lease = std::chrono::seconds(head.lease_seconds);
  const bool leased = !head.lease_id.empty() || lease < kKeyLeaseMost;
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
