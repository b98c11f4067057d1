// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/bare_tls.h"

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <list>
#include <optional>

#include "net/tls/handshake.h"
#include "net/uv/tcp.h"
#include "tests/integration/harness/cluster.h"

namespace bench {
namespace {

struct BareConnection {
  std::optional<net::tls::Handshake> handshake;
  std::optional<net::uv::Stream> stream;
};

[[noreturn]] void serve_bare(int port, const net::tls::ContextPtr& context, const std::string& response) {
  net::uv::Loop loop;
  std::list<BareConnection> connections;
  const auto accept = [&](net::uv::Stream wire) {
    const auto own = connections.emplace(connections.end());
    const auto close = [&connections, own](const core::Status&) { connections.erase(own); };
    own->handshake.emplace(
        loop, std::move(wire), std::make_unique<net::tls::Session>(context), net::tls::Handshake::Options{},
        [&response, own, close](core::Result<net::uv::Stream> secured) {
          if (!secured.ok()) return close(secured.error());
          own->stream.emplace(std::move(*secured))
              .read([&response, own](core::ByteView) { own->stream->write(response); }, close);
        });
  };
  const auto listener =
      net::uv::TcpListener::listen(loop, {"127.0.0.1", static_cast<std::uint16_t>(port)}, accept);
  if (listener.ok()) loop.run();
  ::_exit(1);
}

}  // namespace

BareTlsServer::BareTlsServer(const net::tls::ServerOptions& tls, const std::string& response)
    : port_(integration::free_ports().http), pid_(::fork()) {
  ASSERT(pid_ >= 0);
  if (pid_ > 0) return;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  serve_bare(port_, net::tls::Context::of_server(tls).value(), response);
}

BareTlsServer::~BareTlsServer() {
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

}  // namespace bench
