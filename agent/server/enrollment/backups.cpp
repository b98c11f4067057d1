// SPDX-License-Identifier: MPL-2.0
#include "agent/server/enrollment/backups.h"

#include <filesystem>
#include <utility>

#include "agent/config/backups.h"
#include "agent/server/enrollment/backup_place.h"
#include "core/base/text/base64.h"
#include "core/model/stored_record.h"
#include "net/secure/sealed_box.h"

namespace agent::server {
namespace {

using core::server::BackupStatus;

constexpr core::Duration kBackupCheckInterval = std::chrono::seconds(1);

}  // namespace

Backups::Backups(Dependencies deps, const config::Config& config, core::metrics::Registry& metrics,
                 core::Logger logger)
    : deps_(deps),
      plan_(config::backup_plan(config)),
      name_(config.node_name),
      log_(std::move(logger)),
      timer_(deps.loop, [this] { save_if_due(); }) {
  if (!plan_) return;
  std::error_code ignored;
  if (!plan_->path.starts_with("s3://"))
    plan_->path = std::filesystem::absolute(config.data_dir, ignored) / plan_->path;
  age_ = metrics.gauge("nomad.nomad.backup.age_seconds");
  failing_ = metrics.gauge("nomad.nomad.backup.failing");
  timer_.arm(deps_.loop.now() + kBackupCheckInterval);
}

BackupStatus Backups::status() const {
  const auto record = deps_.driver.view()->record(core::server::kBackupRecord);
  const auto* stored = record ? core::model::contents_of<BackupStatus>(*record) : nullptr;
  auto out = stored != nullptr ? *stored : BackupStatus{};
  if (unnoted_ && unnoted_->attempted > out.attempted) out = *unnoted_;
  out.every = plan_ ? plan_->every : core::Duration{};
  return out;
}

void Backups::set_gauges() {
  if (!plan_) return;
  const auto now = deps_.loop.wall();
  const auto last = status();
  if (last.saved.at.set()) age_.set(std::chrono::duration<double>(now - last.saved.at).count());
  failing_.set(!last.error.empty() || core::server::backup_overdue(last, now) ? 1 : 0);
}

void Backups::save_if_due() {
  timer_.arm(deps_.loop.now() + kBackupCheckInterval);
  const auto now = deps_.loop.wall();
  if (!deps_.driver.leads() || !leading_since_.set()) leading_since_ = now;
  if (deps_.driver.leads() && !saving_ &&
      core::server::backup_due(status(), plan_->every, leading_since_, now))
    save([](const auto&) {});
}

void Backups::save(net::uv::Done<BackupStatus> done) {
  if (!plan_) return done(core::Error{core::Errc::unsupported, "this server has no snapshot_schedule"});
  if (saving_) return done(core::Error{core::Errc::busy, "another backup is in progress"});
  saving_ = std::move(done);
  seal_keys([this](const core::Status& sealed) {
    if (!sealed.ok()) return failed(core::within("encrypting the keys for the backup", sealed.error()));
    deps_.archives.save(false, lifetime_.guard([this](core::Result<SavedState> state) {
      state.ok() ? store(std::move(*state)) : failed(state.error());
    }));
  });
}

// The wrapping key is made with the first root key, which must not happen between the seal and the snapshot.
void Backups::seal_keys(net::uv::Done<core::Unit> done) {
  const auto gathered = [this, done](const core::Status& status) {
    const auto record = deps_.driver.view()->record(core::server::kRecoveryRecord);
    if (!status.ok() || !record) return done(status);
    const auto recovery = core::model::decode_record<core::server::RecoveryRecord>(*record);
    if (!recovery.ok()) return done(recovery.error());
    if (!deps_.wrapping.keys())
      return done(
          core::Error{core::Errc::unavailable,
                      "cannot back up the cluster's keys: no server has the key file secrets.keyring"});
    write_kit(recovery->public_key, record->modify_index, done);
  };
  deps_.queries.ask({core::server::ListPublicKeys{}},
                    lifetime_.guard([this, done, gathered](const auto& keys) {
                      keys.ok() ? deps_.wrapping.gather(lifetime_.guard(gathered)) : done(keys.error());
                    }));
}

void Backups::seal_for(const std::string& public_key, net::uv::Done<core::Unit> done) {
  write_kit(public_key, std::nullopt, std::move(done));
}

void Backups::write_kit(const std::string& public_key, std::optional<core::Index> only_if,
                        net::uv::Done<core::Unit> done) {
  core::server::RecoveryKit kit{deps_.authority.certificate(), deps_.authority.secrets(), {}};
  if (const auto& keyring = deps_.wrapping.keys())
    for (const auto& key : keyring->keys()) kit.wrapping_keys.push_back(format_key(key));
  const auto sealed = net::secure::seal_box(core::from_base64(public_key).value_or(""), core::to_json(kit));
  if (!sealed.ok()) return done(sealed.error());
  core::server::ChangeRecords command;
  if (only_if) command.change.only_if.push_back({core::server::kRecoveryRecord, *only_if});
  command.change.records.push_back(core::server::cluster_record(
      core::server::kRecoveryRecord,
      core::to_json(core::server::RecoveryRecord{public_key, core::to_base64(*sealed)})));
  deps_.forwarder.submit(std::move(command), lifetime_.guard([done = std::move(done)](const auto& answer) {
    done(answer.ok() ? core::ok_status() : answer.error());
  }));
}

void Backups::store(SavedState state) {
  BackupStatus outcome;
  outcome.saved = outcome.attempted = {deps_.loop.wall()};
  outcome.server = name_;
  outcome.bytes = state.bytes;
  outcome.has_keys = deps_.driver.view()->record(core::server::kRecoveryRecord) != nullptr;
  auto work = [&env = deps_.env, plan = *plan_, cluster = deps_.driver.cluster_id(), state = std::move(state),
               outcome]() mutable -> core::Result<BackupStatus> {
    const auto place = backup_place(env, plan);
    const auto name = core::server::backup_name(cluster, outcome.saved.at);
    TRY(outcome.where, place->put(name, state));
    const auto prune = [&]() -> core::Status {
      TRY(auto names, place->list(core::server::backup_prefix(cluster)));
      for (const auto& old : core::server::surplus_backups(std::move(names), cluster, name, plan.keep))
        TRY(place->remove(old));
      return core::ok_status();
    };
    if (const auto pruned = prune(); !pruned.ok())
      outcome.error = "deleting old backups: " + pruned.error().detail;
    return outcome;
  };
  if (!worker_) worker_.emplace(deps_.loop, net::uv::Worker::Options{.name = "backup"});
  const auto submitted =
      worker_->submit(std::move(work), lifetime_.guard([this](core::Result<BackupStatus> stored) {
        stored.ok() ? note(std::move(*stored)) : failed(stored.error());
      }));
  if (!submitted.ok()) failed(submitted.error());
}

void Backups::failed(const core::Error& error) {
  auto outcome = status();
  outcome.attempted = {deps_.loop.wall()};
  outcome.error = error.detail;
  note(std::move(outcome));
}

void Backups::note(BackupStatus outcome) {
  outcome.every = plan_->every;
  if (outcome.error.empty())
    LOG(log_, info, "saved a backup", {"path", outcome.where}, {"bytes", outcome.bytes});
  else
    LOG(log_, error, "the backup failed", {"error", outcome.error});
  unnoted_ = outcome;
  core::server::ChangeRecords command;
  command.change.records.push_back(
      core::server::cluster_record(core::server::kBackupRecord, core::to_json(outcome)));
  deps_.forwarder.submit(std::move(command), lifetime_.guard([this, outcome](const auto&) {
    std::exchange(saving_, nullptr)(outcome);
  }));
}

}  // namespace agent::server
