// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/descriptors.h"

#include <sys/socket.h>

#include <cerrno>
#include <cstring>

namespace agent::client {

bool receive_descriptors(int socket, std::span<int> descriptors) {
  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) char control[CMSG_SPACE(4 * sizeof(int))];
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  ssize_t n = 0;
  while ((n = ::recvmsg(socket, &message, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
  }
  const auto* header = n > 0 ? CMSG_FIRSTHDR(&message) : nullptr;
  if (header == nullptr || header->cmsg_type != SCM_RIGHTS ||
      header->cmsg_len != CMSG_LEN(descriptors.size_bytes()))
    return false;
  std::memcpy(descriptors.data(), CMSG_DATA(header), descriptors.size_bytes());
  return true;
}

}  // namespace agent::client
