// SPDX-License-Identifier: MPL-2.0
// The I/O of backups: does what core/features/machines/backup/backup_duty.h asks for.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/features/machines/server/authority.h"
#include "agent/server/archives.h"
#include "agent/server/keys/wrapping_keys.h"
#include "agent/server/node_tunnels.h"
#include "core/features/machines/backup/backup_duty.h"
#include "core/metrics/registry.h"
#include "net/http/client/client.h"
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
    NodeTunnels& tunnels;
  };
  Backups(Dependencies deps, const config::Config& config, core::metrics::Registry& metrics,
          core::Logger logger);

  // The status of backups, as far as this server has applied the log.
  core::server::BackupStatus status() const {
    return deps_.driver.features().get<core::server::ServerBackups>().duty.status(*deps_.driver.view());
  }
  // Makes a backup, after any that is in progress. Errc::unsupported without a schedule.
  void save(net::uv::Done<core::server::BackupStatus> done);
  // Later backups have the keys, sealed for the holder of this key. `public_key`: in base64.
  void seal_for(const std::string& public_key, net::uv::Done<core::Unit> done);
  // Seals the present keys for the present recovery key. Succeeds if there is none.
  void seal_keys(net::uv::Done<core::Unit> done);
  void set_gauges();
  // For nodes that speak https.
  void reach_nodes_with(std::function<net::tls::ContextPtr()> tls) { other_agents_ = std::move(tls); }

 private:
  struct BlobCopy;

  void carry_out(core::server::backup::Output& out);
  void start(const core::server::backup::GatherKeys& work);
  void start(const core::server::backup::SealKit& work);
  void start(const core::server::backup::Submit& work);
  void start(const core::server::backup::SaveState& work);
  void start(const core::server::backup::DropState& work);
  void start(const core::server::backup::Store& work);
  void start(const core::server::backup::Prune& work);
  // In backup_images.cpp:
  void start(const core::server::backup::ListBlobs& work);
  void start(const core::server::backup::SaveBlob& work);
  void fetch_piece(const std::shared_ptr<BlobCopy>& copy);
  void store_piece(const std::shared_ptr<BlobCopy>& copy, core::Bytes piece);

  void answer(core::server::backup::Done done) {
    deps_.driver.tell_feature(core::server::backup::Input{std::move(done)});
  }
  // Runs `work` on the worker, and passes its result to answer(). If it succeeds and `then` is set, calls
  // `then` instead.
  void on_worker(std::function<core::Result<core::server::backup::Done>()> work,
                 std::function<void()> then = {});
  void write_kit(const std::string& public_key, core::Index renews, net::uv::Done<core::Unit> done);
  core::Result<std::string> sealed_kit(const std::string& public_key) const;

  Dependencies deps_;
  std::optional<core::server::BackupPlan> plan_;
  std::string data_dir_;
  core::Logger log_;
  core::metrics::Gauge age_, failing_;
  SavedState state_;  // between SaveState and Store
  std::map<core::server::Ticket, net::uv::Done<core::server::BackupStatus>> asking_;
  core::server::Ticket last_ticket_ = 0;
  std::function<net::tls::ContextPtr()> other_agents_;
  net::http::Client nodes_{deps_.loop};
  std::optional<net::uv::Worker> worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
