// SPDX-License-Identifier: MPL-2.0
// Servers that find each other by gossip, and their views of each other.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

namespace integration {

// A server's gossip address: "127.0.0.1:<port>", or on another host.
std::string serf_of(const Ports& ports, const std::string& host = "127.0.0.1");
// HCL for a server that has no addresses of others; `more` is added to its server block.
std::string alone(const std::string& name, const std::string& more, const std::string& host = "127.0.0.1");
// HCL for a server block: keeps trying to join these addresses.
std::string retry(const std::vector<std::string>& serfs);
// The status of a member like "s1.global", as `by` sees it; empty if it is unknown there.
std::string status_at(const Agent& by, const std::string& name);
bool becomes(const Agent& by, const std::string& name, const std::string& status);
// Registers a job and returns whether that succeeded. `query` is appended to the path.
bool writes(const Agent& server, const std::string& id, const std::string& query = "");
std::string peers(const Agent& server);

// The servers of one region on loopback, named "<region>0.<region>" and so on.
class Region {
 public:
  // Starts the servers. They join each other and, if `other` is given, another region.
  Region(const std::string& name, int servers, const std::string& other = "", const std::string& more = "");

  Agent& operator[](int i) { return *servers_[static_cast<std::size_t>(i)]; }
  int size() const { return static_cast<int>(servers_.size()); }
  const std::string& name() const { return name_; }
  std::string serf() const { return serf_of(servers_.front()->ports()); }
  // Waits until all are voters in one cluster with a leader.
  bool formed();
  // Sends SIGKILL and waits until the process has ended.
  void kill(int i);

 private:
  std::string name_;
  std::vector<std::unique_ptr<Directory>> directories_;
  std::vector<std::unique_ptr<Agent>> servers_;
};

}  // namespace integration
