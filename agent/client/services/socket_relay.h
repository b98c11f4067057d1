// SPDX-License-Identifier: MPL-2.0
// A Unix socket that forwards connections to a TCP address of the node, for tasks that share files with the
// node but not its network.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "agent/client/alloc_dir/socket_file.h"
#include "net/uv/address.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace agent::client::services {

class SocketRelay {
 public:
  // Every user who can reach the file may connect. A socket left by an earlier agent is replaced.
  static core::Result<std::unique_ptr<SocketRelay>> open(net::uv::Loop& loop, const paths::Place& directory,
                                                         const std::string& name, net::uv::HostPort to);
  ~SocketRelay();

 private:
  class Link;
  SocketRelay(net::uv::Loop& loop, net::uv::HostPort to);
  void join(net::uv::Stream stream);
  void drop(std::uint64_t link);

  net::uv::Loop& loop_;
  net::uv::HostPort to_;
  std::optional<SocketFile> socket_;
  std::map<std::uint64_t, std::unique_ptr<Link>> links_;
  std::uint64_t next_ = 0;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
