// SPDX-License-Identifier: MPL-2.0
// Carries out the `alert` blocks while this server leads:
//
//   problems ─> Alerter ─> store the ledger ─> post its first message ─> store the ledger without that
//
// Without a leader nothing can be stored, so each server that has known one announces the lack by itself.
#pragma once

#include "agent/config/config.h"
#include "agent/server/alerts/webhook.h"
#include "agent/server/forwarder.h"
#include "agent/server/queries/queries.h"
#include "core/base/backoff.h"

namespace agent::server {

class Alerts {
 public:
  struct Dependencies {  // these must outlive the object
    net::uv::Loop& loop;
    ServerDriver& driver;
    Forwarder& forwarder;
    Queries& queries;
    // Returns the problems of servers, backups and certificates.
    std::function<std::vector<core::health::Alert>()> other_problems;
  };
  Alerts(Dependencies deps, const config::Config& config, core::Rng rng, core::Logger logger);
  ~Alerts();

  void reload(const config::Config& config);
  void status(net::uv::Done<core::health::AlertsStatus> done);
  // Posts a message at once. Errc::not_found: there is no such block.
  void test(const std::string& name, net::uv::Done<core::Unit> done);
  // Returns the silence with an id and an end time.
  core::health::Silence new_silence(core::health::Silence silence, core::Duration duration);
  // A command about silences or ledgers in the form that the leader knows.
  core::Result<core::server::Command> for_leader(core::server::Command command) const;

 private:
  struct Channel;
  void tick();
  void lead(Channel& channel, const core::health::Alerter::Facts& facts);
  void watch_leader(Channel& channel);
  // Posts the ledger's first message if that is due. `keep` gets the ledger as it is to be afterwards.
  void post(Channel& channel, const core::health::Ledger& ledger,
            std::function<void(core::health::Ledger)> keep);
  void store(Channel& channel, const core::health::Ledger& ledger, core::Index only_if);
  void submit(core::server::Command command, ServerDriver::AnswerDone done);
  void remove_obsolete(const std::vector<core::health::Silence>& silences);

  Dependencies deps_;
  core::Rng rng_;
  core::Logger log_;
  std::vector<std::unique_ptr<Channel>> channels_;
  bool had_leader_ = false, removing_ = false;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
