// SPDX-License-Identifier: MPL-2.0
// DNS over TCP (RFC 7766): each message has its length in front. Used for answers that do not fit into a
// datagram.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "core/base/bytes.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/tcp.h"

namespace agent::dns {

// REQUIRES: there are two bytes.
std::size_t length_in(core::ByteView bytes);
core::Bytes with_length(core::ByteView message);

class DnsStreams {
 public:
  using Reply = std::function<void(core::Bytes)>;  // may be called later, or never
  using OnQuestion = std::function<void(core::ByteView message, const std::string& from, Reply reply)>;

  static core::Result<std::unique_ptr<DnsStreams>> listen(net::uv::Loop& loop,
                                                          const net::uv::Address& address,
                                                          OnQuestion on_question);
  ~DnsStreams();

 private:
  struct Connection;
  DnsStreams(net::uv::Loop& loop, OnQuestion on_question);
  void accept(net::uv::Stream stream);
  void on_bytes(std::uint64_t number, core::ByteView bytes);
  void reply(std::uint64_t number, const core::Bytes& message);

  net::uv::Loop& loop_;
  OnQuestion on_question_;
  std::uint64_t next_ = 1;
  std::map<std::uint64_t, std::unique_ptr<Connection>> connections_;
  std::unique_ptr<net::uv::TcpListener> listener_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::dns
