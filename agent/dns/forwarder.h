// SPDX-License-Identifier: MPL-2.0
// Passes queries for other names to the node's resolvers, one after another, over the protocol on which they
// came. Each gets a socket of its own, so that its port cannot be guessed. Nothing is cached.
#pragma once

#include <map>

#include "net/uv/tcp.h"
#include "net/uv/timer.h"
#include "net/uv/udp.h"

namespace agent::dns {

class Forwarder {
 public:
  using Servers = std::vector<net::uv::Address>;
  explicit Forwarder(net::uv::Loop& loop);
  ~Forwarder();

  // `done` gets the first reply; an error if no server gives one, or too many queries are in progress.
  void ask(Servers servers, core::Bytes question, bool over_tcp, net::uv::Done<core::Bytes> done);

 private:
  struct Exchange;
  void try_next(Exchange& exchange);
  void send_datagram(Exchange& exchange, const net::uv::Address& server);
  void send_stream(Exchange& exchange, const net::uv::Address& server);
  void finish(Exchange& exchange, core::Result<core::Bytes> reply);

  net::uv::Loop& loop_;
  std::map<Exchange*, std::shared_ptr<Exchange>> exchanges_;
};

}  // namespace agent::dns
