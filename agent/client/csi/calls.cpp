// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/calls.h"

#include <memory>
#include <utility>

#include "agent/client/paths/beneath.h"

namespace agent::client::csi {

std::string Calls::name_of(std::string_view method) {
  return std::string(method.substr(method.rfind('/') + 1));
}

void Calls::send(const char* method, core::Bytes message, core::Duration timeout,
                 net::uv::Done<core::Bytes> done) {
  const auto id = ++last_;
  // The plugin's task can replace its socket by a link to another one. Then the directory is called, which
  // fails like a socket that nobody listens on.
  const auto [above, name] = paths::split_last(socket_);
  auto found = paths::find({above, name});
  auto socket = found.ok() ? std::move(*found) : paths::Descriptor(-1);
  const auto path = found.ok() ? paths::through(socket.number()) : above;
  calls_.try_emplace(
      id, loop_, path,
      net::grpc::Request{.method = method, .message = std::move(message), .timeout = timeout},
      [this, id, method, socket = std::move(socket),
       done = std::move(done)](core::Result<core::Bytes> body) mutable {
        auto tell = std::move(done);  // the next line destroys this function
        calls_.erase(id);
        tell(body.ok() ? std::move(body) : core::within(name_of(method), std::move(body).error()));
      });
}

}  // namespace agent::client::csi
