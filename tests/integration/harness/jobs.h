// SPDX-License-Identifier: MPL-2.0
// Jobs for tests, and queries about them.
#pragma once

#include <sys/types.h>

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration {

// Waits until so many nodes are registered and ready.
bool ready(const Agent& agent, int nodes = 1);
// These return job files in HCL.
std::string sleeper(const std::string& id, int count = 1, const std::string& resources = "memory = 16");
std::string command_job(const std::string& id, const std::string& command);
// {"Job": ...}: a service with one raw_exec task that runs `sh -c command`, or a batch job if the command
// begins with "exit". The task's command line contains "<id>-marker".
std::string api_job(const std::string& id, const std::string& command, int disk_mb = 300);
// The client status of the job's newest allocation; empty if it has none.
std::string client_status(const Agent& agent, const std::string& job);
// The id of the job's newest allocation.
std::string newest_alloc(const Agent& agent, const std::string& job);
// The process whose command line contains the marker; 0 if there is none.
pid_t task_pid(const std::string& marker);

}  // namespace integration
