// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/policy.h"

#include <algorithm>

#include <fcntl.h>

#include "agent/client/paths/mounts_below.h"
#include "agent/client/paths/node_file.h"
#include "agent/client/posix.h"
#include "core/base/json.h"
#include "core/base/limits.h"
#include "core/model/job/properties.h"

namespace agent::client::docker {
namespace {

using core::Errc;
using core::Error;
using core::container::Mount;
using core::container::Policy;

bool is_in(int file, const paths::Place& place) {
  const auto directory = paths::find_directory(place);
  return directory.ok() && paths::is_inside(file, directory->number());
}

// Relative paths are below the task's directory; /alloc, /local and /secrets are those of the task.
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

// With `volumes` a job may mount any path, which is pinned only to make the mounts below it read-only.
core::Result<std::string> source_of(const Mount& mount, const TaskDirs& dirs, const Policy& policy,
                                    Pins& pins) {
  // As for templates and artifacts, "alloc" is the directory that the group shares.
  const auto path = (mount.source + "/").starts_with("alloc/") ? "../" + mount.source : mount.source;
  const paths::BindRules rules{.read_only = mount.has("ro"),
                               .set_user_id = policy.volumes,
                               .devices = policy.volumes,
                               .propagates = propagates(mount)};
  if (!policy.volumes) {
    TRY(auto exact, own_source(path, dirs, mount.short_form));
    return pins.add(std::move(exact), rules);
  }
  const auto source = path_on_node(path, dirs);
  if (!rules.read_only || !may_have_submounts(source)) return source;
  TRY(const auto directory, paths::open_root(source));
  TRY(auto exact, paths::real_path(directory.number()));
  return pins.add(std::move(exact), rules);
}

// With a slash at its end. An engine creates the folders that are missing.
core::Result<std::string> without_links(const std::string& path) {
  const auto found = paths::find_on_node(path);
  if (found.ok()) {
    TRY(const auto real, paths::real_path(found->number()));
    return real == "/" ? real : real + "/";
  }
  const auto slash = path.rfind('/');
  const auto name = path.substr(slash + 1);
  if (found.error().code != Errc::not_found || slash == std::string::npos || name == "..")
    return found.error();
  TRY(const auto above, without_links(slash == 0 ? "/" : path.substr(0, slash)));
  return name.empty() || name == "." ? above : above + name + "/";
}

core::Status check_unprotected(const Mount& mount, const core::model::Task& task) {
  const auto listed = task.meta.find(core::model::kProtectedPathsMeta);
  if (listed == task.meta.end() || mount.has("ro")) return core::ok_status();
  TRY(const auto protected_paths, core::from_json<std::vector<std::string>>(listed->second));
  TRY(const auto source, without_links(mount.source));
  for (const auto& path : protected_paths) {
    const auto other = without_links(path);
    if (!other.ok() && other.error().code == Errc::denied) continue;  // in /proc
    TRY(other);
    if (source.starts_with(*other) || other->starts_with(source))
      return Error{Errc::denied, core::quoted(mount.source) + " shares files with " + core::quoted(path) +
                                     " on this node, which the task must not write to; mount something else "
                                     "at " +
                                     mount.target + ", or make that mount read-only"};
  }
  return core::ok_status();
}

// A volume is pinned if a task can change a part of its path, or to make the mounts below it read-only too,
// which engines do not.
core::Result<Mount> volume_mount(const TaskVolume& volume, Pins& pins) {
  const char* propagation = volume.propagation == "host-to-task"    ? "rslave"
                            : volume.propagation == "bidirectional" ? "rshared"
                                                                    : "rprivate";
  Mount out{.source = volume.from, .target = volume.to, .options = {propagation}};
  if (volume.read_only) out.options.emplace_back("ro");
  if (volume.place().path.empty() && !volume.read_only) return out;
  auto exact = paths::exact_path(volume.place(), paths::Links::follow);
  if (!exact.ok()) return core::within("volume at " + volume.to, exact.error());
  out.source = pins.add(
      std::move(*exact),
      {.read_only = volume.read_only, .set_user_id = true, .devices = true, .propagates = propagates(out)});
  return out;
}

// Only a directory whose path no task can change. An image's files may have the ids that the node denies.
bool is_to_populate(const TaskVolume& volume, const Policy& policy) {
  if (!volume.populate || !volume.place().path.empty() || volume.propagation != "private" ||
      !policy.denied_ids.empty())
    return false;
  const auto directory = paths::open_root(volume.from);
  return directory.ok() && paths::list(directory->number()).empty();
}

// A mount of the job at /alloc, /local or /secrets takes the place of the task's directory.
core::Result<std::vector<Mount>> task_mounts(const TaskSpec& spec, const Options& options,
                                             const Policy& policy, Pins& pins) {
  const auto& dirs = spec.dirs;
  std::vector<Mount> out;
  for (const auto& [from, to] :
       {std::pair{&dirs.shared, "/alloc"}, {&dirs.local, "/local"}, {&dirs.secrets, "/secrets"}}) {
    if (std::ranges::count(spec.volumes, to, &TaskVolume::to) > 0 ||
        std::ranges::count(options.spec.mounts, to, &Mount::target) > 0)
      continue;
    auto exact = paths::exact_path(dirs.place(*from));
    if (!exact.ok()) return core::within("cannot mount a task directory that was replaced", exact.error());
    out.push_back(
        {.source = pins.add(std::move(*exact), {}), .target = to, .options = {"rw"}, .short_form = true});
  }
  for (const auto& volume : spec.volumes) {
    TRY(auto mount, volume_mount(volume, pins));
    mount.populate = is_to_populate(volume, policy);
    out.push_back(std::move(mount));
  }
  return out;
}

}  // namespace

bool propagates(const Mount& mount) {
  const auto propagation = mount.propagation();
  return !propagation.empty() && !propagation.ends_with("private");
}

core::Result<core::container::Spec> container_spec(const TaskSpec& spec, const Options& options,
                                                   const Policy& policy, Pins& pins) {
  auto out = options.spec;
  TRY(out.mounts, task_mounts(spec, options, policy, pins));
  for (auto mount : options.spec.mounts) {
    const bool for_driver = mount.short_form && !out.engine.volume_driver.empty();
    const bool binds = mount.kind == Mount::Kind::bind && !for_driver;
    if (binds && core::container::is_time_zone_file(mount.source) &&
        mount.options == std::vector<std::string>{"ro"}) {
      if (!paths::find_on_node(mount.source).ok()) continue;  // an engine would create a directory
    } else if (binds) {
      TRY(mount.source, source_of(mount, spec.dirs, policy, pins));
      TRY(check_unprotected(mount, *spec.task));
    }
    out.mounts.push_back(std::move(mount));
  }
  for (auto& device : out.rights.devices) {
    TRY(device.host_path, device_path(device.host_path, policy));
  }
  // The file is read here, because the engine may run on another machine.
  for (auto& option : out.rights.security_options) {
    const auto split = option.find_first_of("=:");
    const auto value = split == std::string::npos ? "" : option.substr(split + 1);
    if (!option.starts_with("seccomp") || value.empty() || value == "unconfined") continue;
    TRY(const auto profile, seccomp_profile(value, spec.dirs));
    option = "seccomp=" + profile;
  }
  return out;
}

void replace_missing_sockets(Options& options) {
  for (auto& mount : options.spec.mounts) {
    const auto& path = mount.source;
    const bool of_engine = path.ends_with("/docker.sock") || path.ends_with("/podman.sock") ||
                           path.ends_with("/containerd.sock");
    if (!of_engine || !mount.short_form || !core::container::matches({"/run/*", "/var/run/*"}, path) ||
        paths::find_on_node(path).ok())
      continue;
    options.remarks.push_back("This node has no container engine at " + path + ", so " + mount.target +
                              " is an empty directory");
    mount = {.kind = Mount::Kind::tmpfs,
             .source = "",
             .target = mount.target,
             .options = {"ro"},
             .short_form = true};
  }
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

core::Result<std::string> device_path(const std::string& path, const Policy& policy) {
  if (std::ranges::count(policy.allowed_devices, "*") > 0) return path;
  const auto resolved = [](const std::string& given) -> core::Result<std::string> {
    TRY(const auto found, paths::find_on_node(given));
    return paths::real_path(found.number());
  };
  auto allowed = policy.allowed_devices;
  for (auto& pattern : allowed)
    if (auto real = resolved(pattern); real.ok()) pattern = std::move(*real);
  if (const auto real = resolved(path);
      path.starts_with('/') && real.ok() && core::container::matches(allowed, *real))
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
    return Error{
        Errc::not_found,
        "there is no archive " + core::quoted(path) +
            " in the task's directories; an artifact is unpacked unless it has options { archive = false }"};
  return paths::open_found(found->number(), O_RDONLY, core::quoted(path));
}

}  // namespace agent::client::docker
