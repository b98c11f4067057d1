// SPDX-License-Identifier: MPL-2.0
// Encodes a container's specification as the config.json of an OCI runtime, with Docker's defaults.
#pragma once

#include "core/container/exec_changes.h"
#include "core/oci/mounts.h"
#include "core/oci/users.h"

namespace core::oci {

inline constexpr const char* kInitPath = "/sbin/docker-init";  // in the container

struct DeviceNode {
  std::string path, type;  // in the container; "c" or "b"
  std::int64_t major = 0, minor = 0;
  std::uint32_t mode = 0, uid = 0, gid = 0;
  std::string access = "rwm";
};

// What the specification comes to on one machine.
struct HostFacts {
  std::vector<DeviceNode> devices;
  Texts capabilities;            // "CAP_CHOWN"
  std::string seccomp;           // of seccomp_for_runtime(); empty: none
  std::string compiled_seccomp;  // the same as a BPF program, if that is known
  std::string apparmor;          // a profile that is loaded; empty: none
  std::string cgroup;            // its path
  bool unified_cgroups = false, limits_swap = false;
  std::uint64_t open_files = 0;  // the limit unless the job sets one
};

struct SecurityOptions {
  std::optional<std::string> seccomp;  // a profile, or "unconfined"
  std::string apparmor;                // a name, or "unconfined"; empty: the default
  bool no_new_privileges = false, unmasked = false;
};
Result<SecurityOptions> security_options(const container::Rights& rights);

// A config.json that lacks its user, who can be looked up only once the root file system is mounted.
struct RuntimeConfig {
  std::string container, process;  // JSON objects: all but "process", and that without "env" and "user"
  Texts env;
  std::string work_dir, user;
  Texts groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("container", &RuntimeConfig::container);
    visit("process", &RuntimeConfig::process);
    visit("env", &RuntimeConfig::env);
    visit("work_dir", &RuntimeConfig::work_dir);
    visit("user", &RuntimeConfig::user);
    visit("groups", &RuntimeConfig::groups);
  }
};

// The root file system is "rootfs" in the bundle. REQUIRES: the mounts are of mounts_of(), each volume has
// become a bind, and a network of the kinds `own` and `group` has its namespace.
Result<RuntimeConfig> runtime_config(const container::Spec& spec, const ImageConfig& image,
                                     const HostFacts& host);
std::string config_json(const RuntimeConfig& config, const User& user);

// The container's /etc/hosts. `ip` is empty if it has no address; `of_node` is the node's file if it is in
// the node's network.
std::string hosts_file(const container::Network& network, const std::string& ip, const std::string& gateway,
                       const std::string& of_node);

struct ConsoleSize {
  std::uint16_t rows = 0, columns = 0;  // 0: not known
};
// The process.json for a further command in the container that has this config.json: the same user, rights,
// limits, directory and environment, but for `changes`. `users` are the container's.
Result<std::string> exec_process(std::string_view config, const Texts& command, bool terminal,
                                 const container::ExecChanges& changes = {}, const UserFiles& users = {},
                                 ConsoleSize size = {});

}  // namespace core::oci
