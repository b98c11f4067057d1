// SPDX-License-Identifier: MPL-2.0
// Consul's key-value store and one service, with blocking queries, in a separate process, so that it can be
// killed.
#pragma once

#include <sys/types.h>

#include <string>

namespace integration {

class FakeKeys {
 public:
  FakeKeys();
  ~FakeKeys() { stop(); }
  FakeKeys(const FakeKeys&) = delete;
  FakeKeys& operator=(const FakeKeys&) = delete;

  void start();
  void stop();
  std::string config() const;  // HCL for an agent that uses it
  int port() const { return port_; }
  void put(const std::string& key, const std::string& value) const;
  // The number of blocking queries that wait for changes at this path.
  int waiting(const std::string& path) const;

 private:
  int port_;
  pid_t pid_ = -1;
};

}  // namespace integration
