// SPDX-License-Identifier: MPL-2.0
// Makes the backups of `snapshot_schedule` while this server leads, and any server's on request.
//
//   make sure of a root key ─> seal the servers' keys into the state ─> save a snapshot
//     ─> store it, read it back ─> delete the surplus ─> note the outcome in the state
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/server/archives.h"
#include "agent/server/enrollment/authority.h"
#include "agent/server/keys/wrapping_keys.h"
#include "core/metrics/registry.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::server {

class Backups {
 public:
  struct Dependencies {  // these must outlive the object
    net::uv::Loop& loop;
    store::Env& env;
    ServerDriver& driver;
    Forwarder& forwarder;
    Queries& queries;
    Archives& archives;
    WrappingKeys& wrapping;
    Authority& authority;
  };
  Backups(Dependencies deps, const config::Config& config, core::metrics::Registry& metrics,
          core::Logger logger);

  // The status of backups, as far as this server has applied the log.
  core::server::BackupStatus status() const;
  // Errc::busy while a backup is in progress; unsupported without a schedule.
  void save(net::uv::Done<core::server::BackupStatus> done);
  // Later backups have the keys, sealed for the holder of this key. `public_key`: in base64.
  void seal_for(const std::string& public_key, net::uv::Done<core::Unit> done);
  void set_gauges();

 private:
  void save_if_due();
  void seal_keys(net::uv::Done<core::Unit> done);
  void write_kit(const std::string& public_key, std::optional<core::Index> only_if,
                 net::uv::Done<core::Unit> done);
  void store(SavedState state);
  void note(core::server::BackupStatus outcome);
  void failed(const core::Error& error);

  Dependencies deps_;
  std::optional<core::server::BackupPlan> plan_;
  std::string name_;
  core::Logger log_;
  core::metrics::Gauge age_, failing_;
  core::WallTime leading_since_;
  std::optional<core::server::BackupStatus> unnoted_;  // an outcome that the state could not take
  net::uv::Done<core::server::BackupStatus> saving_;   // set while a backup is being made
  std::optional<net::uv::Worker> worker_;
  net::uv::Timer timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
