// SPDX-License-Identifier: MPL-2.0
// The cluster's certificate authority on a server with `tls.ca_key_file`: issues join tickets, admits
// machines, renews their certificates and removes them.
#pragma once

#include <memory>
#include <string>

#include "agent/config/config.h"
#include "agent/server/cluster/gossip_host.h"
#include "agent/server/forwarder.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "core/features/machines/membership/enrollment.h"
#include "net/rpc/dispatcher.h"
#include "net/tls/certificates.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class Authority {
 public:
  struct Dependencies {  // these must outlive the object
    net::uv::Loop& loop;
    ServerDriver& driver;
    Forwarder& forwarder;
    Queries& queries;
    GossipHost& gossip;
  };
  // Errors name the file. Without `tls.ca_key_file`, the object can only list and remove members.
  static core::Result<std::unique_ptr<Authority>> open(Dependencies deps, const config::Config& config,
                                                       core::Logger logger);

  // Signs with this CA from now on. Fails, and changes nothing, if the key does not fit the certificate.
  core::Status use(net::tls::Certificate own);

  bool signs() const { return !own_.key.empty(); }
  const std::string& certificate() const { return own_.certificate; }
  // The secrets that a joining server needs.
  core::server::ServerSecrets secrets() const;
  bool knows(const std::string& member) const;

  struct NewTicket {
    core::server::JoinTicket ticket;
    std::string text;
  };
  void make_ticket(core::server::MemberRole role, core::Duration ttl, std::uint64_t uses,
                   std::string node_pool, net::uv::Done<NewTicket> done);
  void revoke_ticket(const std::string& id, net::uv::Done<core::Unit> done);
  // `from`: the IP address of the request.
  void admit(const core::server::AskCertificate& ask, const std::string& from,
             net::uv::Done<core::server::Admission> done);
  // REQUIRES: the asker has proved that it holds the key, and a certificate of this role for it.
  void renew(const core::server::AskCertificate& ask, core::server::MemberRole role,
             net::uv::Done<std::string> done);
  void renew_for_peer(const net::rpc::Inbound& inbound);
  void remove(const std::string& member, net::uv::Done<core::Unit> done);
  // The state with all writes that were acknowledged before the call.
  void current(net::uv::Done<std::shared_ptr<const core::model::StateView>> done);

 private:
  Authority(Dependencies deps, const config::Config& config, core::Logger logger);
  void write(core::server::Command command, net::uv::Done<core::Unit> done);
  core::Result<core::server::ClusterMember> member_for(const core::server::AskCertificate& ask) const;
  core::Result<std::string> certify(const core::server::ClusterMember& member, const std::string& key) const;
  core::Result<core::server::Admission> admission(const core::model::StateView& view, const std::string& id,
                                                  const std::string& key) const;

  Dependencies deps_;
  std::string region_, address_;
  core::Duration life_;
  std::optional<core::server::BackupPlan> backups_;
  core::Logger log_;
  net::tls::Certificate own_;
  core::Bytes fingerprint_;
  std::size_t writes_ = 0;  // in flight
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
