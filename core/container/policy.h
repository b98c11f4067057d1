// SPDX-License-Identifier: MPL-2.0
// What the operator allows to containers. Each guard is stated here, on the specification, so it holds for
// every back end. The agent applies `volumes` and `allowed_devices` to paths, after it has resolved links.
#pragma once

#include "core/container/denied_ids.h"
#include "core/container/spec.h"

namespace core::container {

struct Policy {
  bool volumes = false;  // allow paths of the host, and named volumes
  bool allow_privileged = false;
  Texts allow_caps = {"audit_write", "chown",  "dac_override",     "fowner",  "fsetid",
                      "kill",        "mknod",  "net_bind_service", "setfcap", "setgid",
                      "setpcap",     "setuid", "sys_chroot"};
  Texts allow_runtimes = {"runc", "nvidia"};
  Texts allowed_pid_modes, allowed_ipc_modes, allowed_userns_modes, allowed_uts_modes;  // see matches()
  Texts allowed_devices = {"*"};  // paths on the node; see matches()
  std::int64_t pids_limit = 0;    // 0: none
  DeniedIds denied_ids;

  std::string selinux_label;
  Logging logging;  // for tasks that have none
};

// Errc::denied, with the name of the setting, if the policy forbids something in `spec`. Otherwise puts the
// policy's limits into `spec`.
Status enforce(const Policy& policy, Spec& spec);

// A * at the end of a pattern matches any text.
bool matches(const Texts& patterns, std::string_view text);
// "cap_net_raw" -> "NET_RAW"
Texts capability_names(Texts names);

// Every task may read these files of its node.
inline bool is_time_zone_file(std::string_view path) {
  return path == "/etc/localtime" || path == "/etc/timezone";
}

}  // namespace core::container
