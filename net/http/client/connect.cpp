// SPDX-License-Identifier: MPL-2.0
#include "net/http/client/connect.h"

#include <utility>

namespace net::http {

Connect::Connect(uv::Loop& loop, uv::HostPort server, const Outgoing& request, core::Duration timeout,
                 uv::Done<uv::Stream> done)
    : loop_(loop), server_(std::move(server)), tls_(request.tls), timeout_(timeout), done_(std::move(done)) {
  if (request.detour)
    request.detour(lifetime_.guard([this, only = request.only_detour](core::Result<uv::Stream> made) {
      made.ok() || only ? on_connected(std::move(made)) : dial();
    }));
  else
    dial();
}

void Connect::dial() {
  const auto connected = [this](core::Result<uv::Stream> made) { on_connected(std::move(made)); };
  if (is_socket_path(server_))
    connecting_.emplace(loop_, server_.host, connected);
  else
    dial_.emplace(loop_, server_, timeout_, connected);
}

void Connect::on_connected(core::Result<uv::Stream> made) {
  auto tell = std::exchange(done_, nullptr);
  if (!made.ok() || tls_ == nullptr) return tell(std::move(made));
  handshake_.emplace(loop_, std::move(*made), std::make_unique<tls::Session>(tls_, server_.host),
                     tls::Handshake::Options{.timeout = timeout_}, std::move(tell));
}

}  // namespace net::http
