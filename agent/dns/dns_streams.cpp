// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/dns_streams.h"

#include <chrono>
#include <utility>

#include "core/base/limits.h"
#include "net/uv/timer.h"

namespace agent::dns {
namespace {

constexpr std::size_t kQueuedBytesMax = 256 * 1024;
constexpr core::Duration kIdle = std::chrono::seconds(10);

}  // namespace

std::size_t length_in(core::ByteView bytes) {
  return static_cast<std::size_t>(static_cast<unsigned char>(bytes[0])) << 8 |
         static_cast<unsigned char>(bytes[1]);
}

core::Bytes with_length(core::ByteView message) {
  return core::Bytes{static_cast<char>(message.size() >> 8 & 0xff), static_cast<char>(message.size() & 0xff)}
      .append(message);
}

struct DnsStreams::Connection {
  Connection(net::uv::Loop& loop, net::uv::Stream stream, std::function<void()> on_idle)
      : stream(std::move(stream)), idle(loop, std::move(on_idle)) {}
  net::uv::Stream stream;
  core::Bytes bytes;  // of a question that has not arrived whole
  net::uv::Timer idle;
};

DnsStreams::DnsStreams(net::uv::Loop& loop, OnQuestion on_question)
    : loop_(loop), on_question_(std::move(on_question)) {}
DnsStreams::~DnsStreams() = default;

core::Result<std::unique_ptr<DnsStreams>> DnsStreams::listen(net::uv::Loop& loop,
                                                             const net::uv::Address& address,
                                                             OnQuestion on_question) {
  std::unique_ptr<DnsStreams> streams(new DnsStreams(loop, std::move(on_question)));
  TRY(auto listener,
      net::uv::TcpListener::listen(loop, address, [self = streams.get()](net::uv::Stream stream) {
        self->accept(std::move(stream));
      }));
  streams->listener_ = std::make_unique<net::uv::TcpListener>(std::move(listener));
  return streams;
}

void DnsStreams::accept(net::uv::Stream stream) {
  if (connections_.size() >= core::limits::kDnsConnectionsMax) return;
  const auto number = next_++;
  const auto close = [this, number] { connections_.erase(number); };
  auto& connection =
      *connections_.emplace(number, std::make_unique<Connection>(loop_, std::move(stream), close))
           .first->second;
  connection.idle.arm(loop_.now() + kIdle);
  connection.stream.read([this, number](core::ByteView bytes) { on_bytes(number, bytes); },
                         [close](const core::Status&) { close(); });
}

void DnsStreams::on_bytes(std::uint64_t number, core::ByteView bytes) {
  auto& connection = *connections_.at(number);
  connection.idle.arm(loop_.now() + kIdle);
  connection.bytes.append(bytes);
  auto all = std::exchange(connection.bytes, {});
  core::ByteView rest = all;
  while (rest.size() >= 2 && rest.size() - 2 >= length_in(rest)) {
    const auto size = length_in(rest);
    on_question_(rest.substr(2, size), connection.stream.peer().ip,
                 lifetime_.guard([this, number](const core::Bytes& message) { reply(number, message); }));
    if (!connections_.contains(number)) return;
    rest.remove_prefix(2 + size);
  }
  if (rest.size() > core::limits::kDnsQueryBytesMax || connection.stream.queued_bytes() > kQueuedBytesMax)
    connections_.erase(number);  // no question is so long, or the answers are not read
  else
    connection.bytes = rest;
}

void DnsStreams::reply(std::uint64_t number, const core::Bytes& message) {
  const auto found = connections_.find(number);
  if (found == connections_.end()) return;
  found->second->stream.write(with_length(message));
}

}  // namespace agent::dns
