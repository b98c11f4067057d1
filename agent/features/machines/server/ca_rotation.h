// SPDX-License-Identifier: MPL-2.0
// A server's I/O for replacing the CA (core/features/machines/membership/ca_rotation.h): makes the new CA,
// passes its key from server to server, and switches this server's keys.
//
// Until the old CA is retired, `tls.ca_key_file` has both keys, and the first certificate of `tls.ca_file`
// says which one signs. So each phase is one atomic change of one file.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/features/machines/server/authority.h"
#include "agent/features/machines/server/backups.h"
#include "agent/server/keys/own_keyring.h"
#include "agent/server/keys/wrapping_keys.h"
#include "core/features/machines/membership/ca_commands.h"
#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/machines/membership/renewal.h"

namespace agent::server {

class CaRotation {
 public:
  struct Dependencies {  // these must outlive the object
    ServerDriver& driver;
    Forwarder& forwarder;
    net::rpc::ClientPool& peers;
    RaftWire& wire;
    GossipHost& gossip;
    OwnKeyring* gossip_keys;  // null: gossip is not encrypted
    WrappingKeys& wrapping;
    Authority& authority;
    Backups& backups;
  };
  using Finished = net::uv::Done<core::Unit>;
  using Report = net::uv::Done<core::server::CaRotationStatus>;

  CaRotation(Dependencies deps, const config::Config& config, core::Logger logger)
      : deps_(deps), region_(config.region), tls_(config.tls), log_(std::move(logger)) {}

  void reload(const config::Tls& tls) { tls_ = tls; }

  // Begins a rotation, unless one is under way.
  void begin(bool force, Report done);
  void cancel(Report done);
  void status(Report done);

  // `own`: the member is this server.
  void standing(const std::string& member, bool own, const core::server::AskStanding& ask,
                net::uv::Done<core::server::Standing> done);
  // Any step but `trust`, which clients take too.
  void adopt(const core::server::CertificateRenewal::Adopt& adopt, Finished done);

  void answer_standing(const net::rpc::Inbound& inbound);
  void answer_key(const net::rpc::Inbound& inbound);

 private:
  core::Result<core::server::RotateCa> prepare_rotation(const core::model::StateView& view, bool force);
  core::Result<std::string> key_of(const std::string& authority) const;
  core::Status add_key(const std::string& key);
  core::Status drop_key(const std::string& key);
  core::Status use_files();
  void fetch_key(const std::string& authority, std::size_t failures, Finished done);
  void keep_only(const net::secure::Key& gossip_key, Finished done);
  void submit(core::server::Command command, Finished done);

  Dependencies deps_;
  std::string region_;
  config::Tls tls_;
  core::Logger log_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
