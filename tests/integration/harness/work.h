// SPDX-License-Identifier: MPL-2.0
// A dev agent that runs the jobs of a test, and job files of shell scripts for any driver.
#pragma once

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration {

// HCL that keeps an agent away from this machine's Consul and container engines. `docker`: the block of
// that plugin, if the test runs containers.
std::string sealed_config(const std::string& docker = "");

struct DevNode {
  // Starts it and waits until it is ready. `client`: HCL for its client block.
  explicit DevNode(const std::string& client = "", const std::string& docker = "");
  // The directory of an allocation on this node.
  std::string dir(const std::string& alloc) const { return data.path() + "/alloc/" + alloc; }
  // Kills the agent and starts it again; its tasks keep running.
  void crash();

  Directory data;
  Agent agent;
};

// A second node, whose server is the dev agent.
struct ExtraClient {
  explicit ExtraClient(const DevNode& first, const std::string& client = "");

  Directory data;
  Agent agent;
};

// Why the `exec` driver cannot be used; empty if it can.
std::string isolation_missing(const Agent& agent);
std::string node_id_of(const Agent& agent);

// A task that runs the script with /bin/sh; containers have the image "busy:1". `more`: HCL for its block.
std::string shell_task(const std::string& name, const std::string& driver, const std::string& script,
                       const std::string& more = "");
// A job with one group, whose block has this HCL. Failed tasks are neither restarted nor placed again.
std::string group_job(const std::string& id, const std::string& type, const std::string& group);
// Registers the job; throws if it is refused.
void run_job(const Agent& agent, const std::string& job);
// Waits until the job's newest allocation has this client status.
bool reaches(const Agent& agent, const std::string& job, const std::string& status);
// What `alloc status` prints for the job's newest allocation.
std::string alloc_status(const Agent& agent, const std::string& job);
// Empty if the file does not exist.
std::string text_of_file(const std::string& path);

}  // namespace integration
