// SPDX-License-Identifier: MPL-2.0
// The options in a task's `config` block for a container engine. policy.h checks whether the node allows
// them, and container.h converts them for the engine.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/model/job/task.h"

namespace agent::client::docker {

using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

struct Login {
  std::string user, password, server;
  std::string identity_token;  // instead of a password
};

struct Device {
  std::string host_path, container_path, permissions = "rwm";
};

struct Mount {
  std::string type = "volume", target, source;
  bool read_only = false;
  std::string propagation;                      // bind
  std::int64_t tmpfs_size = 0, tmpfs_mode = 0;  // tmpfs
  bool no_copy = false;                         // volume
  TextMap labels;
  std::string driver;
  TextMap driver_options;
};

struct Logging {
  std::string type;
  TextMap config;
  bool given() const { return !type.empty() || !config.empty(); }
};

struct Options {
  std::string image, load, command;
  Texts args, entrypoint;
  std::optional<Login> auth;
  bool auth_soft_fail = false, force_pull = false;
  core::Duration image_pull_timeout{};  // zero: the node's setting

  std::string work_dir, hostname, runtime, isolation;
  bool tty = false, interactive = false, init = false, read_only_root = false, privileged = false,
       no_health_checks = false;
  TextMap labels, sysctl, storage_options, ulimit;
  Texts cap_add, cap_drop, security_options, groups;
  std::string cgroupns, ipc_mode, pid_mode, uts_mode, userns_mode;
  std::vector<Device> devices;

  std::int64_t memory_hard_limit_mb = 0, shm_size = 0, pids_limit = 0, oom_score_adj = 0;
  bool cpu_hard_limit = false;
  std::int64_t cpu_period_us = 100000;
  std::string cpuset;

  Texts volumes, tmpfs;
  std::string volume_driver;
  std::vector<Mount> mounts;

  std::string network_mode, ipv4_address, ipv6_address, mac_address;
  Texts network_aliases, dns_servers, dns_search, dns_options, extra_hosts;
  Texts ports;                                   // labels of the group's ports
  std::map<std::string, std::int64_t> port_map;  // label of the task's own port -> port in the container
  bool advertise_ipv6 = false;

  Logging logging;
};

// Reads a `config` block in which ${...} was replaced or, with `unfilled`, one as in a job file. The error
// names the option.
core::Result<Options> read_options(const std::string& config, bool unfilled);
// The block as a JSON object.
std::string config_text(const core::model::Task& task);

}  // namespace agent::client::docker
