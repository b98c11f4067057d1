// SPDX-License-Identifier: MPL-2.0
// Three servers on loopback that are configured with each other's addresses.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"

namespace integration {

// "127.0.0.1:<rpc port>".
std::string rpc_of(const Ports& ports);
// HCL for a server with these peers; `more` is added to its server block.
std::string server_config(const std::vector<Ports>& listed, int expect, const std::string& more = "");

class Servers {
 public:
  // Waits until there is a leader, but not for ever; see leader().
  explicit Servers(const std::string& more = "");

  Agent& operator[](int i) { return *servers_[static_cast<std::size_t>(i)]; }
  const std::vector<Ports>& ports() const { return ports_; }
  const std::string& data_dir(int i) const { return directories_[i].path(); }
  // The leader according to any running server; -1 if there is none.
  int leader();
  // Sends SIGKILL and waits until the process has ended.
  void kill(int i);

 private:
  Directory directories_[3];
  std::vector<Ports> ports_;
  std::vector<std::unique_ptr<Agent>> servers_;
};

}  // namespace integration
