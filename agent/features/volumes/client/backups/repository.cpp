// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/backups/repository.h"

#include <algorithm>
#include <format>

#include "agent/client/paths/beneath.h"
#include "agent/client/posix.h"
#include "core/base/text/ascii.h"
#include "core/base/text/base64.h"
#include "core/base/text/join.h"
#include "core/features/volumes/client/backups/restic.h"
#include "net/http/client/s3_object.h"
#include "net/secure/sealed_box.h"

namespace agent::client {
namespace {

using core::model::BackupOrder;
using core::model::BackupPlace;

std::string s3_setting(const BackupOrder& order, const char* name) {
  const bool own = order.credentials.empty() && order.policy().by_operator;
  if (const char* value = own ? ::getenv(name) : nullptr) return value;
  const auto found = order.credentials.find(name);
  return found == order.credentials.end() ? "" : found->second;
}

core::Result<BackupPlace> ordered_place(const BackupOrder& order) {
  return core::client::backups::place_at_endpoint(order.policy().to, s3_setting(order, "AWS_ENDPOINT_URL"));
}

core::Result<net::http::S3Access> s3_access(const BackupOrder& order, const BackupPlace& place) {
  const auto item = [&](const char* name) { return s3_setting(order, name); };
  net::http::S3Access access{
      {core::client::backups::signing_region(
           place, item(item("AWS_REGION").empty() ? "AWS_DEFAULT_REGION" : "AWS_REGION")),
       item("AWS_ACCESS_KEY_ID"), item("AWS_SECRET_ACCESS_KEY")},
      item("AWS_SESSION_TOKEN")};
  if (access.keys.id.empty() || access.keys.secret.empty())
    return core::invalid(
        std::format("the credentials for S3 are missing: nomad var put {}{} AWS_ACCESS_KEY_ID=... "
                    "AWS_SECRET_ACCESS_KEY=...",
                    order.volume.ns == "default" ? "" : "-namespace " + order.volume.ns + " ",
                    core::model::kBackupCredentials));
  const auto all = access.keys.id + access.keys.secret + access.session_token;
  if (std::ranges::any_of(all, [](unsigned char c) { return c <= ' '; }))
    return core::invalid("the credentials for S3 have a blank or a control character");
  return access;
}

std::string object_url(const BackupOrder& order, const BackupPlace& place, const net::http::S3Access& access,
                       const std::string& name) {
  return core::client::backups::bucket_url(place, access.keys.region) + "/" +
         core::model::repository_name(order.volume.ns, order.volume.name) + "/" + name;
}

core::Result<std::optional<std::string>> read_in_repository(const BackupOrder& order,
                                                            const std::string& name) {
  TRY(const auto place, ordered_place(order));
  if (place.is_s3()) {
    TRY(const auto access, s3_access(order, place));
    return net::http::get_s3_object(object_url(order, place, access, name), access);
  }
  auto text = posix::read_file(repository_directory(order) + "/" + name);
  if (!text.ok() && text.error().code != core::Errc::not_found) return text.error();
  return text.ok() ? std::optional(std::move(*text)) : std::nullopt;
}

core::Status write_in_repository(const BackupOrder& order, const std::string& name, const std::string& text) {
  TRY(const auto place, ordered_place(order));
  if (place.is_s3()) {
    TRY(const auto access, s3_access(order, place));
    TRY(net::http::put_s3_object(object_url(order, place, access, name), access, text));
  } else {
    TRY(posix::replace_file(repository_directory(order), name, text, true));
  }
  TRY(const auto stored, read_in_repository(order, name));
  if (stored == text) return core::ok_status();
  return core::Error{core::Errc::corrupt, "the repository's file " + name + " differs when it is read back"};
}

// The path with the links of its existing part resolved, and a final slash.
std::string resolved_folder(const std::string& path) {
  std::string rest = "/";
  for (auto above = path; above.size() > 1; above = paths::split_last(above).first) {
    if (const auto found = paths::open_root(above); found.ok())
      if (const auto real = paths::real_path(found->number()); real.ok()) return *real + rest;
    rest = "/" + paths::split_last(above).second + rest;
  }
  return rest;
}

// A policy that no operator has set must name an allowed directory itself, and not a subdirectory. With a
// subdirectory it could put its files into the repository of another namespace.
core::Status check_backup_directory(const BackupOrder& order, const std::string& directory,
                                    const BackupPlaces& places) {
  const auto is_it = [&](const std::string& allowed) {
    return core::ascii::trim(allowed, "/") == core::ascii::trim(directory, "/");
  };
  if (!order.policy().by_operator && std::ranges::none_of(places.allowed, is_it))
    return core::Error{
        core::Errc::denied,
        std::format("this node allows backups in {}, not in {}: add it to client.volume_backup_dirs",
                    core::join(places.allowed, ", "), directory)};
  const auto repository = resolved_folder(repository_directory(order));
  auto barred = places.reserved;
  barred.insert(barred.end(),
                {order.volume.host_path, "/bin", "/boot", "/etc", "/lib", "/proc", "/sbin", "/sys", "/usr"});
  for (const auto& folder : barred) {
    if (!folder.starts_with('/')) continue;
    const auto resolved = resolved_folder(folder);
    if (repository.starts_with(resolved) || resolved.starts_with(repository))
      return core::Error{core::Errc::denied, "backups cannot be in " + directory + ": " + folder +
                                                 " belongs to the system, the agent or the volume"};
  }
  return core::ok_status();
}

}  // namespace

std::string repository_directory(const BackupOrder& order) {
  const auto place = core::model::parse_backup_place(order.policy().to);
  return !place.ok() || place->is_s3() ? ""
                                       : core::client::backups::repository_address(*place, order.volume, "");
}

core::Result<std::vector<std::string>> repository_environment(const BackupOrder& order) {
  TRY(const auto place, ordered_place(order));
  if (!place.is_s3()) return std::vector{"RESTIC_REPOSITORY=" + repository_directory(order)};
  TRY(const auto access, s3_access(order, place));
  return std::vector{"RESTIC_REPOSITORY=" +
                         core::client::backups::repository_address(place, order.volume, access.keys.region),
                     "AWS_ACCESS_KEY_ID=" + access.keys.id, "AWS_SECRET_ACCESS_KEY=" + access.keys.secret,
                     "AWS_SESSION_TOKEN=" + access.session_token, "AWS_DEFAULT_REGION=" + access.keys.region};
}

core::Result<core::client::backups::Repository> probe_repository(const BackupOrder& order,
                                                                 const BackupPlaces& places) {
  TRY(const auto place, ordered_place(order));
  if (!place.is_s3()) TRY(check_backup_directory(order, place.path, places));
  TRY(const auto config, read_in_repository(order, "config"));
  if (!config) return core::client::backups::Repository{};
  TRY(const auto sealed, read_in_repository(order, core::model::kRecoveryKeyFile));
  const auto text = std::string(core::ascii::trim(sealed.value_or("")));
  core::client::backups::Repository out{true, core::from_base64(text) ? text : ""};
  TRY(const auto claim, read_in_repository(order, core::model::kOwnerFile));
  if (claim) {
    const auto owner = core::from_json<core::model::RepositoryOwner>(*claim);
    out.owner = owner.ok() ? *owner : core::model::RepositoryOwner{};  // a damaged file matches no cluster
  }
  return out;
}

core::Status store_own_files(const core::client::backups::Work& work) {
  const auto& order = *work.order;
  TRY(write_in_repository(order, core::model::kOwnerFile, core::to_json(work.owner) + "\n"));
  if (order.run.recovery.empty()) return core::ok_status();
  TRY(const auto sealed,
      net::secure::seal_box(core::from_base64(order.run.recovery).value_or(""), work.password));
  return write_in_repository(order, core::model::kRecoveryKeyFile, core::to_base64(sealed) + "\n");
}

}  // namespace agent::client
