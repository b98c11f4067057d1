// SPDX-License-Identifier: MPL-2.0
// Thousands of HTTP connections from one thread. An agent accepts only 100 from one address, so they come
// from many addresses of the loopback network.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "tests/bench/load/measure.h"

namespace bench {

class Watchers {
 public:
  // Opens `idle` connections that ask nothing, and `watching` that each wait for the next change of the list
  // of jobs, and ask again after each.
  Watchers(int port, std::size_t idle, std::size_t watching);
  // Opens connections that each send `request` of their number, and never ask again: each answer, head of a
  // stream or event counts as seen. With `drip` each sends one more byte that often.
  Watchers(int port, std::size_t count, const std::function<std::string(std::size_t)>& request,
           std::chrono::milliseconds drip = {});
  ~Watchers();
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  // How many of the connections are open.
  std::size_t open() const { return open_; }
  // How many changes the watchers have seen, all together.
  std::uint64_t seen() const { return seen_; }
  Clock::time_point last_seen() const { return last_seen_; }
  // How many answers were no success.
  std::uint64_t refused() const { return refused_; }

 private:
  struct Connection {
    int file = -1;
    std::string received;
  };
  void open(int port, const std::function<std::string(std::size_t)>& request);
  void run();
  void read(Connection& connection);

  int epoll_ = -1;
  bool asks_again_ = false;
  std::chrono::milliseconds drip_{};
  std::atomic<Clock::time_point> last_seen_{};
  std::vector<Connection> connections_;
  std::atomic<std::size_t> open_ = 0;
  std::atomic<std::uint64_t> seen_ = 0, refused_ = 0;
  std::atomic<bool> over_ = false;
  std::thread thread_;
};

}  // namespace bench
