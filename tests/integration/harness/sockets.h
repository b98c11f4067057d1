// SPDX-License-Identifier: MPL-2.0
// A plain TCP connection to an agent, for malformed input, and what that costs the agent.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

namespace integration {

class Socket {
 public:
  // Connects to 127.0.0.1.
  explicit Socket(int port);
  ~Socket();
  Socket(Socket&& other) noexcept;
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;

  bool connected() const { return fd_ >= 0; }
  // Returns false if the peer has closed the connection before receiving everything.
  bool send(std::string_view bytes);
  // Closes the sending side.
  void finish();
  // Reads until the input contains `text`, the peer closes, or twenty seconds have passed; returns all input.
  const std::string& read_until(std::string_view text);
  // Reads until the peer closes, and returns whether it did; the input is in received().
  bool closes();
  // Whether the connection is still open, without waiting.
  bool open();
  const std::string& received() const { return received_; }

 private:
  enum class Read { some, nothing, closed };
  Read read_some(int wait_ms);

  int fd_ = -1;
  std::string received_;
};

// The memory of a process.
long resident_kib(pid_t pid);

}  // namespace integration
