// SPDX-License-Identifier: MPL-2.0
// Does the I/O of the `alert` blocks for core/features/alerts/alert_duty.h.
#pragma once

#include "agent/feature_roles.h"
#include "agent/features/alerts/server/webhook.h"
#include "agent/server/queries/queries.h"

namespace agent::server {

class Alerts final : public FeatureRole {
 public:
  struct Dependencies {  // these must outlive the object
    net::uv::Loop& loop;
    ServerDriver& driver;
    Queries& queries;
  };
  Alerts(Dependencies deps, const config::Config& config, core::Rng rng);

  void reload(const config::Config& config) override;
  void status(bool stale, net::uv::Done<core::health::AlertsStatus> done);
  // Posts a message at once. Errc::not_found: there is no such block.
  void test(const std::string& name, net::uv::Done<core::Unit> done);
  // Returns the silence with an id and an end time.
  core::health::Silence new_silence(core::health::Silence silence, core::Duration duration);
  // A command about silences in the form that the leader knows.
  core::Result<core::server::Command> for_leader(core::server::Command command) const;

 private:
  struct Block {
    config::Alert config;
    core::server::alert::Rule rule;
  };
  const Block* find(const std::string& name) const;
  void post(core::server::alert::Post post);
  core::health::AlertsStatus stored_status() const;

  Dependencies deps_;
  core::Rng rng_;
  std::vector<Block> blocks_;
  Webhooks webhooks_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
