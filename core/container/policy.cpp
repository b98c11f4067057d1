// SPDX-License-Identifier: MPL-2.0
#include "core/container/policy.h"

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"

namespace core::container {
namespace {

// The capabilities that engines give a container by default.
constexpr std::string_view kUsualCapabilities[] = {
    "AUDIT_WRITE",      "CHOWN",   "DAC_OVERRIDE", "FOWNER", "FSETID",  "KILL",   "MKNOD",
    "NET_BIND_SERVICE", "NET_RAW", "SETFCAP",      "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT"};

bool contains(const Texts& texts, std::string_view text) {
  return std::ranges::find(texts, text) != texts.end();
}

Error denied(std::string why) { return {Errc::denied, std::move(why)}; }

// A namespace of the host or of another container removes the isolation from it.
Status guard_mode(const char* option, const std::string& mode, const Texts& allowed) {
  const bool shares = mode == "host" || mode.starts_with("container:") || mode.starts_with("ns:");
  if (!shares || matches(allowed, mode)) return ok_status();
  return denied(option + (" = " + core::quoted(mode)) +
                " is not allowed on this node (allowed_modes, allow_privileged)");
}

Status guard_isolation(const Policy& policy, const Rights& rights) {
  if (policy.allow_privileged) return ok_status();
  if (rights.privileged) return denied("Docker privileged mode is disabled on this Nomad agent");
  TRY(guard_mode("pid_mode", rights.pid_mode, policy.allowed_pid_modes));
  TRY(guard_mode("ipc_mode", rights.ipc_mode, policy.allowed_ipc_modes));
  TRY(guard_mode("userns_mode", rights.userns_mode, policy.allowed_userns_modes));
  TRY(guard_mode("uts_mode", rights.uts_mode, policy.allowed_uts_modes));
  if (rights.cgroupns_mode.starts_with("ns:"))  // the runtime would open any file of the node
    return denied("cgroupns = " + core::quoted(rights.cgroupns_mode) +
                  " is not allowed on this node (allow_privileged)");
  // These open the kernel's settings to the container, or the files that hold its own limits.
  for (const auto& option : rights.security_options)
    if (matches({"unmask*", "systempaths*", "writable-cgroups*"}, option))
      return denied("security_opt " + core::quoted(option) +
                    " is not allowed on this node (allow_privileged)");
  return ok_status();
}

// Podman's log files and overlays are written to any path of the node.
Status guard_volumes(const Policy& policy, const Spec& spec) {
  if (policy.volumes) return ok_status();
  const auto cannot = [](const std::string& what) {
    return denied("volumes are not enabled; cannot " + what);
  };
  if (!spec.engine.volume_driver.empty())
    return cannot("use volume driver " + core::quoted(spec.engine.volume_driver));
  if (spec.engine.logging.config.contains("path")) return cannot("log to a path of the host");
  for (const auto& mount : spec.mounts) {
    if (mount.kind == Mount::Kind::volume) return cannot("mount volume " + core::quoted(mount.source));
    for (const auto& option : mount.options)
      if (matches({"upperdir*", "workdir*"}, option))
        return cannot("use the overlay directories of " + core::quoted(mount.target));
  }
  return ok_status();
}

// Also drops the default capabilities that the operator does not allow.
Status guard_capabilities(const Policy& policy, Rights& rights) {
  rights.cap_add = capability_names(std::move(rights.cap_add));
  rights.cap_drop = capability_names(std::move(rights.cap_drop));
  const auto allowed = capability_names(policy.allow_caps);
  if (contains(allowed, "ALL")) return ok_status();
  std::string refused;
  for (const auto& name : rights.cap_add)
    if (!contains(allowed, name)) refused += (refused.empty() ? "" : ", ") + name;
  if (!refused.empty()) return denied("driver does not allow the following capabilities: " + refused);
  if (rights.privileged || contains(rights.cap_drop, "ALL")) return ok_status();
  for (const auto name : kUsualCapabilities)
    if (!contains(allowed, name) && !contains(rights.cap_drop, name)) rights.cap_drop.emplace_back(name);
  return ok_status();
}

Status guard_processes(const Policy& policy, Limits& limits) {
  if (policy.pids_limit > 0 && limits.pids > policy.pids_limit)
    return denied("pids_limit cannot be greater than the node's limit of " +
                  std::to_string(policy.pids_limit));
  if (limits.pids == 0 || (limits.pids < 0 && policy.pids_limit > 0)) limits.pids = policy.pids_limit;
  return ok_status();
}

// The job's author chooses the image, and with it the ids behind names and the programs that are setuid. So
// only numbers count, and the container cannot gain other ids.
Status guard_ids(const Policy& policy, Spec& spec) {
  if (policy.denied_ids.empty()) return ok_status();
  const std::string settings = " on a node with denied_host_uids or denied_host_gids";
  auto names = ascii::split(spec.process.user, ':');
  const bool has_group = names.size() == 2;
  names.insert(names.end(), spec.process.groups.begin(), spec.process.groups.end());
  std::vector<std::uint32_t> ids;
  for (const auto name : names)
    if (const auto id = parse_integer<std::int32_t>(name); id && *id >= 0)
      ids.push_back(static_cast<std::uint32_t>(*id));
  if (!has_group || ids.size() < names.size())
    return denied("a container needs user = \"UID:GID\", and only numbers in group_add," + settings);
  TRY(policy.denied_ids.check(ids[0], {ids.begin() + 1, ids.end()}));
  // Docker also looks a number up among the names of the image's groups.
  if (!policy.denied_ids.gids.empty() && !spec.process.groups.empty())
    return denied("a container cannot use group_add on a node with denied_host_gids");
  auto& rights = spec.rights;
  // Podman's other modes let the job choose the host's ids behind those of the container.
  if (!rights.userns_mode.empty() && rights.userns_mode != "host" && rights.userns_mode != "private")
    return denied("a container cannot have userns_mode = " + core::quoted(rights.userns_mode) + settings);
  for (const char* name : {"SETUID", "SETGID", "ALL"})
    if (rights.privileged || contains(rights.cap_add, name))
      return denied("a container cannot be privileged, or add the capabilities setuid and setgid," +
                    settings);
  for (const char* name : {"SETUID", "SETGID"})
    if (!contains(rights.cap_drop, name)) rights.cap_drop.emplace_back(name);
  std::erase_if(rights.security_options,
                [](const auto& option) { return option.starts_with("no-new-privileges"); });
  rights.security_options.emplace_back("no-new-privileges");
  return ok_status();
}

}  // namespace

Status enforce(const Policy& policy, Spec& spec) {
  auto& engine = spec.engine;
  TRY(guard_isolation(policy, spec.rights));
  if (!engine.runtime.empty() && !contains(policy.allow_runtimes, engine.runtime))
    return denied("requested runtime " + core::quoted(engine.runtime) + " is not allowed");
  TRY(guard_processes(policy, spec.limits));
  TRY(guard_volumes(policy, spec));
  TRY(guard_capabilities(policy, spec.rights));
  TRY(guard_ids(policy, spec));
  // Otherwise the kernel would kill the agent and other tasks for the memory that this one takes.
  if (!policy.allow_privileged)
    spec.limits.oom_score_adj = std::max<std::int64_t>(spec.limits.oom_score_adj, 0);
  engine.selinux_label = policy.selinux_label;
  if (!engine.logging.given()) engine.logging = policy.logging;
  return ok_status();
}

bool matches(const Texts& patterns, std::string_view text) {
  return std::ranges::any_of(patterns, [&](std::string_view pattern) {
    return pattern.ends_with('*') ? text.starts_with(pattern.substr(0, pattern.size() - 1)) : pattern == text;
  });
}

Texts capability_names(Texts names) {
  for (auto& name : names) {
    for (auto& c : name) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    if (name.starts_with("CAP_")) name.erase(0, 4);
  }
  return names;
}

}  // namespace core::container
