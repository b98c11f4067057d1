// SPDX-License-Identifier: MPL-2.0
// Does the I/O of alerts for core/features/alerts/alert_duty.h.
#pragma once

#include "agent/feature_roles.h"
#include "agent/features/alerts/server/deliveries.h"
#include "agent/server/queries/queries.h"
#include "agent/server/secrets.h"

namespace agent::server {

class Alerts final : public FeatureRole {
 public:
  struct Dependencies {  // these must outlive the object
    net::uv::Loop& loop;
    store::Env& env;
    ServerDriver& driver;
    Queries& queries;
    Secrets& secrets;
  };
  Alerts(Dependencies deps, const config::Config& config, core::Rng rng, core::Logger logger);

  void reload(const config::Config& config) override;
  void status(bool stale, net::uv::Done<core::health::AlertsStatus> done);
  // Sends a message and a heartbeat at once. Errc::not_found: there is no such receiver.
  void test(const std::string& name, net::uv::Done<core::Unit> done);
  // Checks the receiver, and makes the command that stores it, with its destination encrypted.
  void seal(const std::string& name, const core::health::ReceiverRequest& request,
            net::uv::Done<core::server::Command> done);
  bool has_block(const std::string& name) const { return blocks_.contains(name); }
  // Returns the silence with an id and an end time.
  core::health::Silence new_silence(core::health::Silence silence, core::Duration duration);

 private:
  struct Block {
    core::health::Receiver receiver;
    core::health::Destination destination;
  };
  // A stored one is decrypted for each use, which needs no leader.
  core::Result<core::health::Destination> destination_of(const std::string& name) const;
  Deliveries::Done answer_to(std::uint64_t ticket);
  void write_mark(core::WallTime at);
  // Takes `done` only if it succeeds.
  core::Status send_test(const std::string& name, net::uv::Done<core::Unit>& done);
  core::health::AlertsStatus stored_status() const;

  Dependencies deps_;
  core::Rng rng_;
  core::Logger log_;
  std::string directory_;
  bool mark_fails_ = false;
  core::server::alert::Configured configured_;
  std::map<std::string, Block> blocks_;
  Deliveries deliveries_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
