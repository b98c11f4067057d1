// SPDX-License-Identifier: MPL-2.0
#include "core/oci/mounts.h"

#include <algorithm>
#include <format>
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

Status translate_bind_options(Mount& mount) {
  for (const auto& option : std::exchange(mount.options, {})) {
    if (is_among(option, kMountFlags) || is_among(option, kPropagations) ||
        (option == "nocopy" && mount.kind == Mount::Kind::volume))
      mount.options.push_back(option);
    else if (!is_among(option, kIdleOptions))
      return bad_mount_option(option, mount);
  }
  if (mount.propagation().empty()) mount.options.emplace_back("rprivate");
  mount.options.emplace_back("rbind");
  return ok_status();
}

Status translate_tmpfs_options(Mount& mount) {
  for (const auto& option : std::exchange(mount.options, {"noexec", "nosuid", "nodev"})) {
    if (option == "defaults") continue;
    if (!is_among(option, kMountFlags) && !is_among(option.substr(0, option.find('=')), kTmpfsOptions))
      return bad_mount_option(option, mount);
    std::erase(mount.options, "no" + option);
    mount.options.push_back(option);
  }
  if (mount.tmpfs_size > 0) mount.options.push_back(std::format("size={}", mount.tmpfs_size));
  if (mount.tmpfs_mode > 0) mount.options.push_back(std::format("mode={:o}", mount.tmpfs_mode));
  mount.source = "tmpfs";
  return ok_status();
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

Result<std::vector<Mount>> mounts_of(const std::vector<Mount>& asked, const ImageConfig& image) {
  std::vector<Mount> out;
  std::set<std::string> targets;
  const auto add = [&](Mount mount) -> Status {
    const auto given = std::exchange(mount.target, clean_target(mount.target));
    if (!given.starts_with('/') || mount.target.empty())
      return invalid("the target of a mount must be an absolute path below /, not " + quoted(given));
    if (!targets.insert(mount.target).second) return invalid("two mounts have the target " + quoted(given));
    if (mount.kind == Mount::Kind::bind && !mount.source.starts_with('/'))  // with volume_driver = "local"
      mount.kind = Mount::Kind::volume;
    if (mount.kind == Mount::Kind::volume && !is_volume_name(mount.source))
      return invalid(quoted(mount.source) + " is not a valid volume name");
    TRY(mount.kind == Mount::Kind::tmpfs ? translate_tmpfs_options(mount) : translate_bind_options(mount));
    out.push_back(std::move(mount));
    return ok_status();
  };
  for (const auto& mount : asked) TRY(add(mount));
  for (const auto& [target, nothing] : image.volumes)
    if (const auto path = clean_target(target); !targets.contains(path))
      TRY(add({Mount::Kind::volume, "", path}));
  std::ranges::stable_sort(out, {}, [](const Mount& mount) { return std::ranges::count(mount.target, '/'); });
  return out;
}

void keep_flags(Mount& bind, const Texts& of_source) {
  for (const auto& flag : of_source) {
    std::erase(bind.options, flag == "ro" ? "rw" : flag.substr(2));
    if (!bind.has(flag)) bind.options.push_back(flag);
  }
}

}  // namespace core::oci
