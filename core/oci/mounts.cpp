// SPDX-License-Identifier: MPL-2.0
#include "core/oci/mounts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/base/text/ascii.h"

namespace core::oci {
namespace {

constexpr std::string_view kMountFlags[] = {"ro",          "rw",         "exec",    "noexec",
                                            "nosuid",      "nodev",      "noatime", "relatime",
                                            "strictatime", "nodiratime", "sync",    "async"};
constexpr std::string_view kPropagations[] = {"private", "rprivate", "shared", "rshared", "slave", "rslave"};
constexpr std::string_view kTmpfsOptions[] = {"size", "mode", "uid", "gid", "nr_inodes", "nr_blocks", "suid"};
// Labels of SELinux, and hints for other operating systems.
constexpr std::string_view kIdleOptions[] = {"z", "Z", "cached", "delegated", "consistent", "bind", "rbind"};

bool is_among(std::string_view word, const auto& list) {
  return std::ranges::find(list, word) != std::end(list);
}

Error bad_mount_option(std::string_view option, const Mount& mount) {
  return invalid("the mount at " + mount.target + " cannot have the option " + quoted(option));
}

Status add_bind_options(Mount& mount, std::string_view list) {
  for (const auto option : ascii::fields(list, ",")) {
    if (is_among(option, kMountFlags) || is_among(option, kPropagations))
      mount.options.emplace_back(option);
    else if (option == "nocopy" && mount.type == "volume")
      mount.fill = false;
    else if (!is_among(option, kIdleOptions))
      return bad_mount_option(option, mount);
  }
  if (std::ranges::none_of(kPropagations, [&](auto option) { return mount.has(option); }))
    mount.options.emplace_back("rprivate");
  mount.options.emplace_back("rbind");
  return ok_status();
}

Result<Mount> tmpfs_at(const std::string& target, std::string_view list) {
  Mount out{"tmpfs", "tmpfs", target, {"noexec", "nosuid", "nodev"}};
  for (const auto option : ascii::fields(list, ",")) {
    if (!is_among(option, kMountFlags) && !is_among(option.substr(0, option.find('=')), kTmpfsOptions))
      return bad_mount_option(option, out);
    std::erase(out.options, "no" + std::string(option));
    out.options.emplace_back(option);
  }
  return out;
}

// "source:target[:options]"
Result<Mount> bind_from(std::string_view text) {
  const auto parts = ascii::fields(text, ":");
  if (parts.size() < 2 || parts.size() > 3)
    return invalid("volumes must have the form \"source:target[:options]\"");
  Mount out{
      parts[0].starts_with('/') ? "bind" : "volume", std::string(parts[0]), std::string(parts[1]), {}, true};
  TRY(add_bind_options(out, parts.size() > 2 ? parts[2] : ""));
  return out;
}

Result<Mount> mount_from(const MountRequest& asked) {
  const std::string access = asked.read_only ? "ro," : "";
  if (asked.type == "tmpfs")
    return tmpfs_at(asked.target,
                    access + (asked.tmpfs.size > 0 ? fmt::format("size={},", asked.tmpfs.size) : "") +
                        (asked.tmpfs.mode > 0 ? fmt::format("mode={:o}", asked.tmpfs.mode) : ""));
  Mount out{asked.type, asked.source, asked.target, {}, asked.type == "volume" && !asked.volume.no_copy};
  TRY(add_bind_options(out, access + asked.bind.propagation));
  return out;
}

std::string clean_target(std::string_view path) {
  std::string out;
  for (const auto part : ascii::fields(path, "/"))
    if (part == "..")
      out.resize(out.empty() ? 0 : out.rfind('/'));
    else if (part != ".")
      (out += '/') += part;
  return out;
}

bool is_volume_name(std::string_view name) {
  return !name.starts_with('.') && std::ranges::all_of(name, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.' || c == '-';
  });
}

}  // namespace

bool Mount::has(std::string_view option) const { return is_among(option, options); }

Result<std::vector<Mount>> mounts_of(const HostConfig& request, const ImageConfig& image) {
  std::vector<Mount> out;
  std::set<std::string> targets;
  const auto add = [&](Result<Mount> mount) -> Status {
    if (!mount.ok()) return mount.error();
    const auto given = std::exchange(mount->target, clean_target(mount->target));
    if (!given.starts_with('/') || mount->target.empty())
      return invalid("the target of a mount must be an absolute path below /, not " + quoted(given));
    if (!targets.insert(mount->target).second) return invalid("two mounts have the target " + quoted(given));
    if (mount->type == "volume" && !is_volume_name(mount->source))
      return invalid(quoted(mount->source) + " is not a valid volume name");
    out.push_back(std::move(*mount));
    return ok_status();
  };
  for (const auto& text : request.binds) TRY(add(bind_from(text)));
  for (const auto& [target, options] : request.tmpfs) TRY(add(tmpfs_at(target, options)));
  for (const auto& asked : request.mounts) TRY(add(mount_from(asked)));
  for (const auto& [target, nothing] : image.volumes)
    if (const auto path = clean_target(target); !targets.contains(path))
      TRY(add(Mount{"volume", "", path, {"rprivate", "rbind"}, true}));
  std::ranges::stable_sort(out, {}, [](const Mount& mount) { return std::ranges::count(mount.target, '/'); });
  return out;
}

}  // namespace core::oci
