// SPDX-License-Identifier: MPL-2.0
// Answers DNS questions about the cluster's services on one port, over UDP and TCP. A question that is no DNS
// message gets no answer.
#pragma once

#include <functional>
#include <memory>

#include "agent/config/config.h"
#include "agent/dns/directory.h"
#include "agent/dns/dns_streams.h"
#include "core/base/rng.h"
#include "core/dns/zone.h"
#include "net/uv/udp_server.h"

namespace agent::dns {

class DnsRole {
 public:
  // Errors as for TcpListener. `gateway` outlives the role.
  static core::Result<std::unique_ptr<DnsRole>> start(net::uv::Loop& loop, const config::Dns& config,
                                                      Gateway& gateway, core::Rng rng);
  net::uv::Address local() const { return udp_->local(); }

 private:
  using Reply = std::function<void(core::Bytes)>;
  DnsRole(net::uv::Loop& loop, const config::Dns& config, Gateway& gateway, core::Rng rng);
  // `room`: bytes that the reply may have; 0: as many as the question says.
  void answer(core::ByteView message, std::size_t room, Reply reply);
  void look_up(const core::dns::Service& service, const std::string& name,
               net::uv::Done<Directory::Instances> done);

  core::dns::Zone zone_;
  core::Rng rng_;
  Directory directory_;
  std::unique_ptr<net::uv::UdpServer> udp_;
  std::unique_ptr<DnsStreams> streams_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::dns
