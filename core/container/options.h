// SPDX-License-Identifier: MPL-2.0
// The options in the `config` block of a task that is a container.
#pragma once

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/container/spec.h"
#include "core/model/job/task.h"

namespace core::container {

struct Login {
  std::string user, password, server;
  std::string identity_token;  // instead of a password
};

struct Options {
  std::string image, load;
  std::optional<Login> auth;
  bool auth_soft_fail = false, force_pull = false;
  Duration image_pull_timeout{};  // zero: the node's setting

  // The options that are a member of the specification as they stand. admit() (build.h) adds the rest.
  Spec spec;
  Texts remarks;  // by admit(), for the task's events

  std::string command, cpuset;
  Texts args, extra_hosts;
  TextMap ulimit;
  std::int64_t memory_hard_limit_mb = 0;  // -1: no limit
  std::int64_t cpu_quota_us = 0;          // in each period, whatever the task has reserved
  bool cpu_hard_limit = false;
  std::int64_t cpu_period_us = 100000;
  Texts ports;                                   // labels of the group's ports
  std::map<std::string, std::int64_t> port_map;  // label of the task's own port -> port in the container
  bool advertise_ipv6 = false;
};

// Reads a `config` block in which ${...} was replaced or, with `unfilled`, one as in a job file. The error
// names the option.
Result<Options> read_options(const std::string& config, bool unfilled);
// The block as a JSON object.
std::string config_text(const model::Task& task);

}  // namespace core::container
