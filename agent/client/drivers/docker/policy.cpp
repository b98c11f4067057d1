// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/policy.h"

#include <algorithm>

#include <fcntl.h>

#include "agent/client/paths/node_file.h"
#include "core/base/json.h"
#include "core/base/limits.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::Status;

// The capabilities that engines give a container by default.
constexpr std::string_view kUsualCapabilities[] = {
    "AUDIT_WRITE",      "CHOWN",   "DAC_OVERRIDE", "FOWNER", "FSETID",  "KILL",   "MKNOD",
    "NET_BIND_SERVICE", "NET_RAW", "SETFCAP",      "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"};

std::string capability_name(std::string name) {
  std::transform(name.begin(), name.end(), name.begin(),
                 [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  return name.starts_with("CAP_") ? name.substr(4) : name;
}

Texts capability_names(const Texts& names) {
  Texts out;
  for (const auto& name : names) out.push_back(capability_name(name));
  return out;
}

bool contains(const Texts& texts, std::string_view text) {
  return std::find(texts.begin(), texts.end(), text) != texts.end();
}

// A * at the end of a pattern matches any text.
bool matches(const Texts& patterns, std::string_view text) {
  return std::any_of(patterns.begin(), patterns.end(), [&](std::string_view pattern) {
    if (!pattern.ends_with('*')) return pattern == text;
    pattern.remove_suffix(1);
    return text.starts_with(pattern);
  });
}

// Using a namespace of the host or of another container removes the isolation from it, so it must be allowed.
Status check_mode(std::string_view option, const std::string& mode, const Texts& allowed, bool privileged) {
  const bool shares = mode == "host" || mode.starts_with("container:") || mode.starts_with("ns:");
  if (!shares || privileged || matches(allowed, mode)) return core::ok_status();
  return Error{Errc::denied, std::string(option) + " = " + core::quoted(mode) +
                                 " is not allowed on this node (allowed_modes, allow_privileged)"};
}

// Podman has options that write to any path of the node, or open the kernel's settings to the container.
Status check_podman_options(const Options& options, const config::DockerSettings& settings) {
  for (const auto& option : options.security_options)
    if ((option.starts_with("unmask") || option.starts_with("systempaths")) && !settings.allow_privileged)
      return Error{Errc::denied, "security_opt " + core::quoted(option) +
                                     " is not allowed on this node (allow_privileged)"};
  if (settings.volumes) return core::ok_status();
  if (options.logging.config.contains("path"))
    return Error{Errc::denied, "volumes are not enabled; cannot log to a path of the host"};
  for (const auto& volume : options.volumes)
    if (volume.find("upperdir=") != std::string::npos || volume.find("workdir=") != std::string::npos)
      return Error{Errc::denied,
                   "volumes are not enabled; cannot use the overlay directories of " + core::quoted(volume)};
  return core::ok_status();
}

bool is_in(int file, const paths::Place& place) {
  const auto directory = paths::find_directory(place);
  return directory.ok() && paths::is_inside(file, directory->number());
}

}  // namespace

Status check_rights(const Options& options, const config::DockerSettings& settings) {
  if (options.privileged && !settings.allow_privileged)
    return Error{Errc::denied, "Docker privileged mode is disabled on this Nomad agent"};
  const bool all = settings.allow_privileged;
  TRY(check_mode("pid_mode", options.pid_mode, settings.allowed_pid_modes, all));
  TRY(check_mode("ipc_mode", options.ipc_mode, settings.allowed_ipc_modes, all));
  TRY(check_mode("userns_mode", options.userns_mode, settings.allowed_userns_modes, all));
  TRY(check_mode("uts_mode", options.uts_mode, settings.allowed_uts_modes, all));
  if (!options.runtime.empty() && !contains(settings.allow_runtimes, options.runtime))
    return Error{Errc::denied, "requested runtime " + core::quoted(options.runtime) + " is not allowed"};
  if (settings.pids_limit > 0 && options.pids_limit > settings.pids_limit)
    return Error{Errc::denied, "pids_limit cannot be greater than the node's limit of " +
                                   std::to_string(settings.pids_limit)};
  if (!settings.volumes && !options.volume_driver.empty())
    return Error{Errc::denied,
                 "volumes are not enabled; cannot use volume driver " + core::quoted(options.volume_driver)};
  for (const auto& mount : options.mounts)
    if (mount.type == "volume" && !settings.volumes)
      return Error{Errc::denied,
                   "volumes are not enabled; cannot mount volume " + core::quoted(mount.source)};
  TRY(check_podman_options(options, settings));
  return capabilities(options, settings).ok() ? core::ok_status()
                                              : Status(capabilities(options, settings).error());
}

core::Result<Capabilities> capabilities(const Options& options, const config::DockerSettings& settings) {
  Capabilities out{capability_names(options.cap_add), capability_names(options.cap_drop)};
  const auto allowed = capability_names(settings.allow_caps);
  if (contains(allowed, "ALL")) return out;
  std::string refused;
  for (const auto& name : out.add)
    if (!contains(allowed, name)) refused += (refused.empty() ? "" : ", ") + name;
  if (!refused.empty())
    return Error{Errc::denied, "driver does not allow the following capabilities: " + refused};
  if (options.privileged) return out;
  for (const auto name : kUsualCapabilities)
    if (!contains(allowed, name) && !contains(out.drop, name) && !contains(out.drop, "ALL"))
      out.drop.emplace_back(name);
  return out;
}

std::string path_on_node(const std::string& path, const TaskDirs& dirs) {
  const auto own = [&](const char* inside, const std::string& outside) -> std::string {
    const std::string prefix(inside);
    if (path != prefix && !path.starts_with(prefix + "/")) return "";
    return outside + path.substr(prefix.size());
  };
  auto source = own("/alloc", dirs.shared);
  if (source.empty()) source = own("/local", dirs.local);
  if (source.empty()) source = own("/secrets", dirs.secrets);
  if (source.empty()) source = path.starts_with('/') ? path : dirs.task + "/" + path;
  return source;
}

core::Result<std::string> own_source(const std::string& path, const TaskDirs& dirs, bool create) {
  auto existing = path_on_node(path, dirs);
  std::string missing;
  auto found = paths::find_on_node(existing);
  while (!found.ok() && found.error().code == Errc::not_found && existing != "/" && existing != ".") {
    auto [above, name] = paths::split_last(existing);
    missing = "/" + name + missing;
    existing = std::move(above);
    found = paths::find_on_node(existing);
  }
  if (!found.ok() || !is_in(found->number(), {dirs.alloc(), "."}))
    return Error{Errc::denied, "volumes are not enabled; cannot mount host path: " + path};
  if (missing.empty()) return paths::real_path(found->number());
  if (!create) return core::invalid("bind source path does not exist: " + path);
  TRY(const auto made, paths::make_directory(found->number(), missing, {.mode = 0755, .uid = {}, .gid = {}}));
  return paths::real_path(made.number());
}

core::Result<std::string> device_path(const std::string& path, const config::DockerSettings& settings) {
  if (contains(settings.allowed_devices, "*")) return path;
  const auto resolved = [](const std::string& given) -> core::Result<std::string> {
    TRY(const auto found, paths::find_on_node(given));
    return paths::real_path(found.number());
  };
  auto allowed = settings.allowed_devices;
  for (auto& pattern : allowed)
    if (auto real = resolved(pattern); real.ok()) pattern = std::move(*real);
  if (const auto real = resolved(path); path.starts_with('/') && real.ok() && matches(allowed, *real))
    return real;
  return Error{Errc::denied,
               "device " + core::quoted(path) + " is not allowed on this node (allowed_devices)"};
}

core::Result<std::string> seccomp_profile(const std::string& path, const TaskDirs& dirs) {
  const auto profile = [&]() -> core::Result<std::string> {
    TRY(const auto found, paths::find_on_node(path_on_node(path, dirs)));
    TRY(const auto file, paths::open_found(found.number(), O_RDONLY, path));
    TRY(const auto text, paths::read_all(file.number(), core::limits::kSeccompProfileBytesMax, path));
    TRY(const auto document, core::json::parse(text));
    if (document.root().kind() != core::json::Kind::object || !document.root().find("defaultAction").present)
      return core::invalid("the file is not a seccomp profile");
    return document.root().text();
  }();
  if (profile.ok()) return profile;
  return core::invalid("security_opt: " + core::quoted(path) +
                       " is not a seccomp profile: a JSON file with \"defaultAction\"");
}

core::Result<paths::Descriptor> open_archive(const std::string& path, const TaskDirs& dirs) {
  const auto found = paths::find_on_node(dirs.local + "/" + path);
  if (!found.ok() ||
      !(is_in(found->number(), dirs.place(dirs.task)) || is_in(found->number(), dirs.place(dirs.shared))))
    return Error{Errc::not_found, "there is no archive " + core::quoted(path) + " in the task's directories"};
  return paths::open_found(found->number(), O_RDONLY, core::quoted(path));
}

}  // namespace agent::client::docker
