// SPDX-License-Identifier: MPL-2.0
// What a container is, whatever runs it. build.h makes a Spec of a task's options and checks it against the
// operator's policy. An engine's request (docker_request.h) and a runtime's config.json (core/oci) encode it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::container {

using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

// An empty member means: as the image says.
struct Process {
  // An empty list drops the image's entrypoint and keeps its command; {""} drops both.
  std::optional<Texts> entrypoint;
  Texts command;
  Texts env;         // "NAME=value"
  std::string user;  // "user[:group]", by name or number
  Texts groups;      // further groups
  std::string work_dir;
  bool terminal = false, open_stdin = false, init = false;
};

struct Ulimit {
  std::string name;                 // "nofile"
  std::int64_t soft = 0, hard = 0;  // negative: unlimited
};

// Zero means that there is no limit, or the back end's default.
struct Limits {
  std::int64_t memory = 0, memory_reservation = 0;  // bytes; `memory` includes swap
  std::int64_t cpu_shares = 0, cpu_period_us = 0, cpu_quota_us = 0;
  std::string cpuset;
  std::int64_t pids = 0;  // negative: unlimited
  std::int64_t oom_score_adj = 0, shm_size = 0;
  std::vector<Ulimit> ulimits;
};

struct Device {
  std::string host_path, container_path, permissions = "rwm";
};

struct Rights {
  bool privileged = false, read_only_root = false;
  Texts cap_add, cap_drop;  // changes to Docker's default set, as "NET_RAW" or "ALL"
  Texts security_options;   // as for Docker: a seccomp profile is given as "seccomp=<JSON>"
  // Empty or "private": its own. Otherwise "host", "container:NAME", "ns:FILE" or a word of the engine.
  std::string pid_mode, ipc_mode, uts_mode, userns_mode, cgroupns_mode;
  TextMap sysctls;
  std::vector<Device> devices;
};

struct Mount {
  enum class Kind { bind, volume, tmpfs };
  Kind kind = Kind::bind;
  std::string source;  // a bind's path on the node, or a volume's name; empty: it ends with the container
  std::string target;
  // As for mount(8) and Docker: "ro", "rslave", "noexec", "nocopy", "z"; "size=64m" for a tmpfs.
  Texts options = {};
  // From `volumes` or `tmpfs` rather than a `mount` block. A missing source of such a bind is created.
  bool short_form = false;
  std::int64_t tmpfs_size = 0, tmpfs_mode = 0;  // of a `mount` block
  std::string volume_driver = {};               // these three need an engine
  TextMap volume_options = {}, volume_labels = {};

  bool populate = false;  // a bind of an empty directory, which gets what the image has at `target`

  bool has(std::string_view option) const { return std::ranges::find(options, option) != options.end(); }
  // Empty if the options name none.
  std::string propagation() const {
    for (const char* word : {"private", "rprivate", "shared", "rshared", "slave", "rslave"})
      if (has(word)) return word;
    return "";
  }
};

// `count` consecutive ports of the node that lead to as many of the container.
struct Port {
  std::string label, ip;
  std::int64_t outside = 0, inside = 0, count = 1;
  std::string protocol;  // "tcp" or "udp"
};

struct ExtraHost {
  std::string name, address;  // the address may be "host-gateway"
};

struct Network {
  enum class Kind {
    own,    // a namespace of its own, in the default bridge or in the engine's network `mode`
    group,  // that of its task group
    host,
    none,
    other,  // `mode` is "container:NAME" or "ns:FILE"
  };
  Kind kind = Kind::own;
  std::string mode;  // network_mode, as the task gives it
  // The file of the namespace to join: the group's. For `own`, a back end that creates the namespace sets it.
  std::string name_space;
  std::string hostname;  // empty: the back end chooses
  Texts dns_servers, dns_searches, dns_options;
  std::vector<ExtraHost> extra_hosts;
  std::vector<Port> ports;  // to publish; only for `own`
  Texts aliases;            // these four need an engine
  std::string ipv4_address, ipv6_address, mac_address;
};

struct Logging {
  std::string type;
  TextMap config;
  bool given() const { return !type.empty() || !config.empty(); }
};

// Settings that only an engine reads.
struct EngineSettings {
  TextMap labels, storage_options;
  std::string runtime, isolation;
  std::string volume_driver, selinux_label;  // for mounts in the short form
  bool no_health_checks = false;
  Logging logging;
};

struct Spec {
  Process process;
  Limits limits;
  Rights rights;
  std::vector<Mount> mounts;
  Network network;
  EngineSettings engine;
};

}  // namespace core::container
