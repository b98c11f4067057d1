// SPDX-License-Identifier: MPL-2.0
// Serves the RPCs by which clients claim CSI volumes and fetch the work of controller plugins
// (core/server/commands/csi_api.h). Decrypts the volumes' secrets and adds them to the answers.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/server/forwarder.h"
#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"
#include "core/server/commands/csi_api.h"
#include "net/uv/lifetime.h"

namespace agent::server {

class CsiService {
 public:
  using Done = net::uv::Done<core::Bytes>;

  // All outlive it.
  CsiService(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, Queries& queries)
      : loop_(loop), driver_(driver), forwarder_(forwarder), queries_(queries) {}

  // Answers once the volume is attached to the client's node, or with an error if that failed.
  void claim(core::server::ClaimCsiVolume request, Done done);
  // REQUIRES: the caller has authenticated the node.
  void fetch(const core::server::FetchCsiWork& request, Done done);

 private:
  struct Claiming;
  struct Fetching;
  using Items = std::map<std::string, std::string>;
  void look(const std::shared_ptr<Claiming>& claiming);
  void look(const std::shared_ptr<Fetching>& fetching);
  void add_secrets(const std::shared_ptr<core::server::FetchedCsiWork>& fetched, std::size_t next, Done done);
  void secrets_of(const core::model::CsiVolume& volume, net::uv::Done<Items> done);

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Forwarder& forwarder_;
  Queries& queries_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
