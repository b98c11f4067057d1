// SPDX-License-Identifier: MPL-2.0
// A Unix socket of the agent in a directory that tasks use, and may write to. It exists as long as the
// object. The kernel takes at most 107 bytes for a socket's path, and paths of allocations can be longer: so
// the socket is bound through its open directory, /proc/self/fd/N/NAME.
#pragma once

#include <optional>
#include <string>

#include "agent/client/templates/place.h"
#include "net/uv/loop.h"
#include "net/uv/pipe.h"
#include "net/uv/unix_socket.h"

namespace agent::client {

class SocketFile {
 public:
  // Replaces a file of this name, which an earlier agent has left. `owner`: who may connect.
  static core::Result<SocketFile> open(net::uv::Loop& loop, const Place& directory, const std::string& name,
                                       const Owner& owner, net::uv::UnixListener::OnConnection on_connection);

 private:
  SocketFile(net::uv::Descriptor directory, net::uv::UnixListener listener)
      : directory_(std::move(directory)), listener_(std::move(listener)) {}

  net::uv::Descriptor directory_;  // before the listener, which removes the file by the same path
  net::uv::UnixListener listener_;
};

}  // namespace agent::client
