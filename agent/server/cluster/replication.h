// SPDX-License-Identifier: MPL-2.0
// Both sides of the copying between regions (core/server/commands/replication.h).
#pragma once

#include <deque>
#include <string>

#include "agent/server/cluster/regions.h"
#include "agent/server/forwarder.h"
#include "agent/server/keys/identities.h"
#include "core/server/commands/replication.h"

namespace agent::server {

// Answers the leaders of other regions. All arguments outlive `dispatcher`.
void serve_replication(net::rpc::Dispatcher& dispatcher, ServerDriver& driver, Queries& queries,
                       Identities& identities);

// Copies from the authoritative region while this server leads.
class Replicator {
 public:
  struct Options {
    std::string authority, token;
  };
  // `driver`, `forwarder` and `regions` outlive it.
  Replicator(net::uv::Loop& loop, ServerDriver& driver, Forwarder& forwarder, Regions& regions,
             Options options, core::Logger logger);

  // Takes effect with the next question.
  void use_token(std::string token) { options_.token = std::move(token); }

 private:
  void ask();
  void heard(const core::Result<core::Bytes>& body);
  void apply_next();
  void end_round();

  net::uv::Loop& loop_;
  ServerDriver& driver_;
  Forwarder& forwarder_;
  Regions& regions_;
  Options options_;
  core::Logger log_;
  core::Index seen_;  // of the authority's records
  std::deque<core::server::ChangeRecords> changes_;
  std::string fault_, told_;  // of this round, and the last that was logged
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
