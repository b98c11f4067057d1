// SPDX-License-Identifier: MPL-2.0
#include "net/isolate/channel.h"

#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

#include "core/base/limits.h"

namespace net::isolate {
namespace {

constexpr int kPollMs = 20;

struct MessageHead {
  Message::Kind kind;
  core::Errc code;
  std::uint64_t body_bytes;
};

bool may_retry() { return errno == EAGAIN || errno == EINTR; }

}  // namespace

Message Message::of(Output output) {
  if (!output.ok()) return {.kind = Kind::error, .code = output.error().code, .body = output.error().detail};
  return {.kind = Kind::value, .body = std::move(*output)};
}

Output Message::output() && {
  if (kind == Kind::error) return core::Error{code, std::move(body)};
  return std::move(body);
}

bool Channel::await(short events) const {
  pollfd wanted{.fd = fd_, .events = events, .revents = 0};
  while (!give_up_())
    if (::poll(&wanted, 1, kPollMs) > 0) return true;
  return false;
}

bool Channel::write(std::string_view bytes) const {
  while (!bytes.empty()) {
    const auto sent = ::send(fd_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0)
      bytes.remove_prefix(static_cast<std::size_t>(sent));
    else if (!may_retry() || !await(POLLOUT))
      return false;
  }
  return true;
}

bool Channel::read(char* into, std::size_t size) const {
  for (std::size_t have = 0; have < size;) {
    const auto got = ::recv(fd_, into + have, size - have, MSG_DONTWAIT);
    if (got > 0)
      have += static_cast<std::size_t>(got);
    else if (got == 0 || !may_retry() || !await(POLLIN))
      return false;
  }
  return true;
}

bool Channel::send(const Message& message) const {
  const MessageHead head{message.kind, message.code, message.body.size()};
  return write({reinterpret_cast<const char*>(&head), sizeof head}) && write(message.body);
}

std::optional<Message> Channel::receive() const {
  MessageHead head{};
  if (!read(reinterpret_cast<char*>(&head), sizeof head) ||
      head.body_bytes > core::limits::kIsolatedResultBytesMax)
    return std::nullopt;
  Message out{.kind = head.kind, .code = head.code, .body = std::string(head.body_bytes, '\0')};
  if (!read(out.body.data(), out.body.size())) return std::nullopt;
  return out;
}

}  // namespace net::isolate
