// SPDX-License-Identifier: MPL-2.0
// Jobs with services and templates, and what their tasks and DNS are told.
#pragma once

#include <arpa/nameser.h>

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration::watching {

// HCL for an agent.
std::string client_block(const std::string& more = "");
std::string absent_consul();

// A service job with the group "g" and the task "main".
struct Job {
  std::string id;
  std::string in_group = {}, in_task = {};
  std::string command = "exec sleep 100000";

  std::string text() const;
};
// HCL for a job: a template that is rendered again at once, and a service of the built-in catalogue.
std::string file(const std::string& destination, const std::string& data, const std::string& more = "");
std::string native(const std::string& name, const std::string& address, const std::string& more = "");
void submit(const Agent& agent, const Job& job);

// Waits until the answer of the API has this part.
bool has(const Agent& agent, const std::string& target, const std::string& part);
// Waits until a file of the job's task has this line, and returns what it had last.
std::string line_in(const Agent& agent, const std::string& job, const std::string& path,
                    const std::string& line);
// The answers to one question on loopback; empty if there are none within five seconds.
std::string resolved(int port, const std::string& name, int type = ns_t_a);

}  // namespace integration::watching
