// SPDX-License-Identifier: MPL-2.0
// A test network made of Linux network namespaces: each host is connected to one router, and the test itself
// runs on the router. Traffic between two hosts can be cut in one direction, and a host can be unplugged or
// get another address. Needs root and iproute2.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace integration {

// Moves the calling thread into the network namespace of this file.
bool enter_network(const std::string& path);

class Network {
 public:
  explicit Network(int hosts);
  ~Network();
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;

  // Empty if it works, else the reason why it does not.
  const std::string& missing() const { return missing_; }
  // The IPv4 address of host 0, 1, ...
  std::string address(int host) const;
  // Gives the host another address; the old one stops working.
  void readdress(int host);
  // Runs `fn` in the host's network namespace; processes that it starts stay there.
  void on_host(int host, const std::function<void()>& fn) const;
  // Drops everything that `from` sends to `to`; the other direction still works.
  void cut(int from, int to);
  // Cuts a host off from all other hosts, in both directions; the test can still reach it.
  void isolate(int host);
  // Unplugs the host's cable: neither the other hosts nor the test can reach it.
  void unplug(int host);
  // Undoes all cuts, and plugs all cables in again.
  void heal();

 private:
  bool ip(std::vector<std::string> arguments);
  bool make_host(int host);
  bool settle(int host);
  int hosts() const { return static_cast<int>(ends_.size()); }
  bool enter(const std::string& space) const;
  std::string space(int host) const;
  std::string router() const;

  std::vector<int> ends_;  // the last number of each host's address
  std::vector<int> unplugged_;
  int outside_ = -1;  // the thread's original network namespace
  int cuts_ = 0;
  std::string missing_;
};

}  // namespace integration
