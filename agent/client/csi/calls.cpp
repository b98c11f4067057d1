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
  const auto socket =
      std::make_shared<paths::Descriptor>(found.ok() ? std::move(*found) : paths::Descriptor(-1));
  calls_.try_emplace(
      id, loop_, found.ok() ? paths::through(socket->number()) : above,
      net::grpc::Request{.method = method, .message = std::move(message), .timeout = timeout},
      [this, id, method, socket, done = std::move(done)](core::Result<core::Bytes> body) {
        const auto tell = done;  // a copy: the next line destroys this function
        calls_.erase(id);
        tell(body.ok() ? std::move(body) : core::within(name_of(method), std::move(body).error()));
      });
}

}  // namespace agent::client::csi
