// SPDX-License-Identifier: MPL-2.0
#include "agent/client/logs/receivers.h"

#include <sys/socket.h>
#include <sys/un.h>

#include "agent/client/posix.h"
#include "core/logs/messages.h"
#include "net/tls/handshake.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client {
namespace {

using core::logs::Forwarder;

class SyslogReceiver final : public LogReceiver {
 public:
  // The certificates are read for each connection, so renewed ones need no restart.
  SyslogReceiver(net::uv::Loop& loop, const config::LogSyslog& settings, Tell tell)
      : loop_(loop),
        address_(core::logs::parse_syslog_address(settings.address).value()),
        tell_(std::move(tell)) {
    net::tls::ClientOptions options{
        .ca_file = settings.ca_file, .cert_file = settings.cert_file, .key_file = settings.key_file};
    if (!settings.tls_server_name.empty()) options.names = {settings.tls_server_name};
    const auto tls = address_.tls ? net::tls::Context::of_client(options) : net::tls::ContextPtr();
    if (!tls.ok()) {
      fail(tls.error());
      return;
    }
    dial_.emplace(loop, address_.server, std::chrono::seconds(10),
                  [this, context = *tls](core::Result<net::uv::Stream> made) {
                    if (made.ok()) made->keepalive(std::chrono::seconds(30));
                    if (!made.ok() || !context) return on_connected(std::move(made));
                    handshake_.emplace(
                        loop_, std::move(*made),
                        std::make_unique<net::tls::Session>(context, address_.server.host),
                        net::tls::Handshake::Options{},
                        [this](core::Result<net::uv::Stream> secured) { on_connected(std::move(secured)); });
                  });
  }

  void send(std::vector<std::string> messages) override {
    core::Bytes all;
    for (const auto& message : messages) all.append(message);
    stream_->write(std::move(all), [this, count = messages.size()](const core::Status& written) {
      written.ok() ? tell_soon(Forwarder::Sent{count}) : fail(written.error());
    });
  }

 private:
  void on_connected(core::Result<net::uv::Stream> made) {
    if (!made.ok()) return fail(made.error());
    stream_.emplace(std::move(*made))
        .read([](core::ByteView) {},
              [this](const core::Status& end) {
                fail(end.ok() ? core::Error{core::Errc::unavailable, "the server has closed the connection"}
                              : end.error());
              });
    tell_soon(Forwarder::Connected{});
  }
  void fail(const core::Error& error) { tell_soon(Forwarder::Failed{error.detail}); }
  void tell_soon(Forwarder::Input input) {
    loop_.defer(lifetime_.guard([tell = tell_, input = std::move(input)] { tell(input); }));
  }

  net::uv::Loop& loop_;
  core::logs::SyslogAddress address_;
  Tell tell_;
  std::optional<net::uv::Dial> dial_;
  std::optional<net::tls::Handshake> handshake_;
  std::optional<net::uv::Stream> stream_;
  net::uv::Lifetime lifetime_;
};

// A send waits only briefly, so that the thread can always be ended.
core::Result<std::shared_ptr<posix::Descriptor>> open_journal(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  auto out = std::make_shared<posix::Descriptor>(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const timeval patience{0, 200'000};
  if (out->number() < 0 ||
      ::setsockopt(out->number(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience) != 0 ||
      ::connect(out->number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return posix::failure("connect to " + path);
  return out;
}

core::Result<std::size_t> send_datagrams(int socket, const std::vector<std::string>& messages) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
  std::size_t sent = 0;
  for (; sent < messages.size() && std::chrono::steady_clock::now() < until; ++sent)
    if (::send(socket, messages[sent].data(), messages[sent].size(), MSG_NOSIGNAL) < 0) {
      if (sent == 0 && errno != EAGAIN && errno != EINTR) return posix::failure("send to journald");
      break;
    }
  return sent;
}

class JournalReceiver final : public LogReceiver {
 public:
  JournalReceiver(net::uv::Loop& loop, const std::string& path, Tell tell)
      : loop_(loop), tell_(std::move(tell)) {
    if (auto socket = open_journal(path); socket.ok()) {
      socket_ = std::move(*socket);
      tell_soon(Forwarder::Connected{});
    } else {
      tell_soon(Forwarder::Failed{socket.error().detail});
    }
  }

  void send(std::vector<std::string> messages) override {
    if (!worker_) worker_.emplace(loop_, net::uv::Worker::Options{.name = "journald"});
    (void)worker_->submit(
        [socket = socket_, messages = std::move(messages)] {
          return send_datagrams(socket->number(), messages);
        },
        [this](const core::Result<std::size_t>& sent) {
          sent.ok() ? tell_soon(Forwarder::Sent{*sent}) : tell_soon(Forwarder::Failed{sent.error().detail});
        });
  }

 private:
  void tell_soon(Forwarder::Input input) {
    loop_.defer(lifetime_.guard([tell = tell_, input = std::move(input)] { tell(input); }));
  }

  net::uv::Loop& loop_;
  Tell tell_;
  std::shared_ptr<posix::Descriptor> socket_;
  std::optional<net::uv::Worker> worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<LogReceiver> connect_to_syslog(net::uv::Loop& loop, const config::LogSyslog& settings,
                                               LogReceiver::Tell tell) {
  return std::make_unique<SyslogReceiver>(loop, settings, std::move(tell));
}

std::unique_ptr<LogReceiver> connect_to_journal(net::uv::Loop& loop, const std::string& socket,
                                                LogReceiver::Tell tell) {
  return std::make_unique<JournalReceiver>(loop, socket, std::move(tell));
}

}  // namespace agent::client
