// SPDX-License-Identifier: MPL-2.0
// Messages between a child and its parent, over a socket. Both ends are the same build of this program, so
// the format has no version. Private to this folder.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "net/isolate/isolate.h"

namespace net::isolate {

struct Message {
  enum class Kind : std::uint32_t { argument, start, request, value, error };
  Kind kind = Kind::value;
  core::Errc code = core::Errc::invalid;  // of an error
  std::string body = {};

  static Message of(Output output);
  Output output() &&;
};

class Channel {
 public:
  // `give_up` is asked at least every 20 ms while the socket is not ready. Does not close `fd`.
  Channel(int fd, std::function<bool()> give_up) : fd_(fd), give_up_(std::move(give_up)) {}

  // False, or nothing: the other end is gone, or `give_up` said so.
  bool send(const Message& message) const;
  std::optional<Message> receive() const;

 private:
  bool await(short events) const;
  bool write(std::string_view bytes) const;
  bool read(char* into, std::size_t size) const;

  int fd_;
  std::function<bool()> give_up_;
};

// child.cpp. The child's end of the channel is its standard input.
struct ChildLimits {
  std::int64_t processor_ns = 0;
  std::uint64_t memory_bytes = 0;
};
[[noreturn]] void run_child(ChildLimits limits, const Closure& work);
// For a process with one thread: SIGSYS ends it where it would wait for a lock. Does nothing if the kernel
// has no seccomp.
void die_on_deadlock();

}  // namespace net::isolate
