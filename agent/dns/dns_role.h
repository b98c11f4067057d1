// SPDX-License-Identifier: MPL-2.0
// Answers DNS questions about the cluster's services, over UDP and TCP, and forwards other questions of this
// machine and its tasks. A question that is no DNS message gets no answer.
#pragma once

#include "agent/config/services.h"
#include "agent/dns/directory.h"
#include "agent/dns/dns_streams.h"
#include "agent/dns/forwarder.h"
#include "core/base/rng.h"
#include "core/dns/zone.h"
#include "net/uv/udp_server.h"

namespace agent::dns {

class DnsRole {
 public:
  // Both are asked again from time to time. Without them nothing is forwarded.
  struct Machine {
    std::function<std::vector<std::string>()> name_servers;
    std::function<bool(const std::string& ip)> is_own;  // the address of this machine or of one of its tasks
    std::function<bool(const std::string& ip)> is_group;  // likewise, in the cluster network
    // Is asked first. Unset: the question is not for it.
    std::function<std::optional<core::dns::Reply>(const std::string& ip, const core::dns::Question&)> answer;
    // Hears the outcome of each forwarded query, and the name servers if none has answered.
    std::function<void(bool answered, const std::string& servers)> forwarded;
  };
  // Errors as for TcpListener. `gateway` outlives the role.
  static core::Result<std::unique_ptr<DnsRole>> start(net::uv::Loop& loop, const config::Dns& config,
                                                      Gateway& gateway, core::Rng rng, Machine machine = {});
  // Knows no services, and listens nowhere before serve_tasks().
  static core::Result<std::unique_ptr<DnsRole>> forward_only(net::uv::Loop& loop, const config::Dns& config,
                                                             core::Rng rng, Machine machine);
  // Listens there too, and answers only the machine's own addresses.
  core::Status serve_tasks(const net::uv::Address& address) { return listen(address, true); }
  // Likewise on a free port, which it returns.
  core::Result<std::uint16_t> serve_groups(const std::string& ip);

  net::uv::Address local() const { return ports_.front()->udp->local(); }

 private:
  using Reply = std::function<void(core::Bytes)>;
  struct Port {
    std::optional<net::uv::UdpServer> udp;
    std::unique_ptr<DnsStreams> streams;
  };
  struct Asker {
    std::string ip;
    bool over_tcp = false, must_be_own = false;
  };

  DnsRole(net::uv::Loop& loop, const config::Dns& config, core::Rng rng, Machine machine);
  core::Status listen(net::uv::Address address, bool only_own);
  void answer(core::ByteView message, const Asker& asker, Reply reply);
  void look_up(const core::dns::Service& service, const std::string& name,
               net::uv::Done<Directory::Instances> done);
  void note_forwarded(const core::Result<core::Bytes>& outcome);
  bool is_own(const std::string& ip);
  const Forwarder::Servers& recursors();

  net::uv::Loop& loop_;
  config::Dns config_;
  Machine machine_;
  core::dns::Zone zone_;
  core::Rng rng_;
  std::optional<Directory> directory_;  // unset: it only forwards
  Forwarder forwarder_;
  Forwarder::Servers recursors_;
  std::map<std::string, bool> askers_;  // what is_own() has said lately
  core::Instant recursors_until_, askers_until_;
  std::vector<std::unique_ptr<Port>> ports_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::dns
