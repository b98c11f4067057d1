// SPDX-License-Identifier: MPL-2.0
// Clients that write and read a few jobs as registers, through several servers, and record the results for
// register_history.h.
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "tests/integration/harness/hosted.h"
#include "tests/integration/harness/register_history.h"

namespace integration {

class RegisterLoad {
 public:
  // Uses the servers with these numbers; if none are given, all. Their addresses must not change.
  explicit RegisterLoad(HostedServers& servers, std::vector<int> through = {});
  ~RegisterLoad() { stop(); }
  void stop();
  std::uint64_t acknowledged() const { return acknowledged_; }
  // Writes without a response, or with an error.
  std::uint64_t not_acknowledged() const { return not_acknowledged_; }
  // Waits until so many more writes were acknowledged.
  bool goes_on(std::uint64_t more = 10) const;
  // Stops, reads every register once more through each server, then checks all operations. Returns a
  // description if they are not linearizable, or if a register can no longer be read.
  std::optional<std::string> contradiction();

 private:
  void work(int number);
  void write(Agent& server, const std::string& key);
  bool read(Agent& server, const std::string& key);

  HostedServers& servers_;
  std::vector<int> through_;
  RegisterHistory history_;
  std::atomic<bool> stopping_ = false;
  std::atomic<std::uint64_t> last_value_ = 0, acknowledged_ = 0, not_acknowledged_ = 0;
  std::vector<std::thread> clients_;
};

}  // namespace integration
