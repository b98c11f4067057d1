// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/forwarder.h"

#include "agent/dns/dns_streams.h"
#include "core/base/limits.h"
#include "net/uv/addresses/dial.h"

namespace agent::dns {
namespace {

constexpr std::size_t kDnsHeaderBytes = 12;
constexpr core::Duration kServerTimeout = std::chrono::seconds(2);

bool is_reply_to(core::ByteView reply, core::ByteView question) {
  return reply.size() >= kDnsHeaderBytes && reply.substr(0, 2) == question.substr(0, 2) &&
         (reply[2] & 0x80) != 0;
}

}  // namespace

struct Forwarder::Exchange {
  Servers servers;  // the resolvers that were not tried yet
  core::Bytes question;
  bool over_tcp = false;
  net::uv::Done<core::Bytes> done;  // null once it is over
  std::optional<net::uv::Timer> timer;
  std::optional<net::uv::UdpSocket> socket;
  std::optional<net::uv::Dial> dial;
  std::optional<net::uv::Stream> stream;
  core::Bytes received;
};

Forwarder::Forwarder(net::uv::Loop& loop) : loop_(loop) {}
Forwarder::~Forwarder() = default;

void Forwarder::ask(Servers servers, core::Bytes question, bool over_tcp, net::uv::Done<core::Bytes> done) {
  if (exchanges_.size() >= core::limits::kDnsForwardsMax)
    return done(core::Error{core::Errc::busy, "too many DNS queries are being forwarded"});
  const auto exchange = std::make_shared<Exchange>();
  exchange->servers = std::move(servers);
  exchange->question = std::move(question);
  exchange->over_tcp = over_tcp;
  exchange->done = std::move(done);
  exchange->timer.emplace(loop_, [this, one = exchange.get()] { try_next(*one); });
  exchanges_.emplace(exchange.get(), exchange);
  try_next(*exchange);
}

// Failures come here by the timer, so that no socket is destroyed in its own callback.
void Forwarder::try_next(Exchange& exchange) {
  exchange.socket.reset();
  exchange.dial.reset();
  exchange.stream.reset();
  exchange.received.clear();
  if (exchange.servers.empty())
    return finish(exchange, core::Error{core::Errc::unavailable, "no upstream DNS resolver answers"});
  const auto server = exchange.servers.front();
  exchange.servers.erase(exchange.servers.begin());
  exchange.timer->arm(loop_.now() + kServerTimeout);
  exchange.over_tcp ? send_stream(exchange, server) : send_datagram(exchange, server);
}

void Forwarder::send_datagram(Exchange& exchange, const net::uv::Address& server) {
  auto socket = net::uv::UdpSocket::connect(
      loop_, server, [this, &exchange](const core::Error&) { exchange.timer->arm(loop_.now()); },
      [this, &exchange](core::ByteView reply, const net::uv::Address&) {
        if (is_reply_to(reply, exchange.question)) finish(exchange, core::Bytes(reply));
      });
  if (!socket.ok() || !exchange.socket.emplace(std::move(*socket)).send(server, exchange.question).ok())
    exchange.timer->arm(loop_.now());
}

void Forwarder::send_stream(Exchange& exchange, const net::uv::Address& server) {
  const auto failed = [this, &exchange](const core::Status&) { exchange.timer->arm(loop_.now()); };
  const auto on_bytes = [this, &exchange](core::ByteView bytes) {
    const core::ByteView all = exchange.received += bytes;
    if (all.size() < 2 || all.size() - 2 < length_in(all)) return;
    const auto reply = all.substr(2, length_in(all));
    is_reply_to(reply, exchange.question) ? finish(exchange, core::Bytes(reply))
                                          : exchange.timer->arm(loop_.now());
  };
  exchange.dial.emplace(loop_, net::uv::HostPort{server.ip, server.port}, kServerTimeout,
                        [=, &exchange](core::Result<net::uv::Stream> stream) {
                          if (!stream.ok()) return failed(stream.error());
                          exchange.stream.emplace(std::move(*stream)).read(on_bytes, failed);
                          exchange.stream->write(with_length(exchange.question));
                        });
}

void Forwarder::finish(Exchange& exchange, core::Result<core::Bytes> reply) {
  auto over = exchanges_.extract(&exchange);
  if (!over) return;
  exchange.timer->disarm();
  exchange.servers.clear();
  loop_.defer([kept = std::move(over.mapped())] {});
  exchange.done(std::move(reply));
}

}  // namespace agent::dns
