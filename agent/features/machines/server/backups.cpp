// SPDX-License-Identifier: MPL-2.0
#include "agent/features/machines/server/backups.h"

#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "agent/config/backups.h"
#include "agent/server/storage/backup_place.h"
#include "core/base/text/base64.h"
#include "core/features/machines/backup/backup_duty.h"
#include "core/model/stored_record.h"
#include "net/secure/sealed_box.h"

namespace agent::server {

namespace backup = core::server::backup;

namespace {

void note_storage(const std::string& data_dir, backup::Done& saved) {
  constexpr std::uint32_t kNetworkFileSystems[] = {NFS_SUPER_MAGIC,  CIFS_SUPER_MAGIC, SMB2_SUPER_MAGIC,
                                                   CEPH_SUPER_MAGIC, FUSE_SUPER_MAGIC, V9FS_MAGIC};
  if (struct statfs system{}; ::statfs(saved.text.c_str(), &system) == 0)
    saved.remote = std::ranges::count(kNetworkFileSystems, static_cast<std::uint32_t>(system.f_type)) > 0;
  struct stat file {
  }, state{};
  saved.beside_state = ::stat(saved.text.c_str(), &file) == 0 && ::stat(data_dir.c_str(), &state) == 0 &&
                       file.st_dev == state.st_dev;
}

}  // namespace

Backups::Backups(Dependencies deps, const config::Config& config, core::metrics::Registry& metrics,
                 core::Logger logger)
    : deps_(deps),
      plan_(config::backup_plan(config)),
      data_dir_(config.server.data_dir),
      log_(std::move(logger)) {
  deps_.driver.on_feature_request<backup::Output>(
      lifetime_.guard([this](backup::Output& out) { carry_out(out); }));
  if (!plan_) return;
  std::error_code ignored;
  if (!plan_->path.starts_with("s3://"))
    plan_->path = std::filesystem::absolute(config.data_dir, ignored) / plan_->path;
  age_ = metrics.gauge("nomad.nomad.backup.age_seconds");
  failing_ = metrics.gauge("nomad.nomad.backup.failing");
}

void Backups::set_gauges() {
  if (!plan_) return;
  const auto now = deps_.loop.wall();
  const auto last = status();
  if (last.saved.at.set()) age_.set(std::chrono::duration<double>(now - last.saved.at).count());
  failing_.set(!last.error.empty() || core::server::backup_overdue(last, now) ? 1 : 0);
}

void Backups::save(net::uv::Done<core::server::BackupStatus> done) {
  asking_[++last_ticket_] = std::move(done);
  deps_.driver.tell_feature(backup::Input{backup::Asked{last_ticket_}});
}

void Backups::carry_out(backup::Output& out) {
  for (const auto& work : out.work) std::visit([this](const auto& one) { start(one); }, work);
  for (auto& [ticket, status] : out.ended) {
    if (status.ok() && status->error.empty())
      LOG(log_, info, "saved a backup", {"path", status->where}, {"bytes", status->bytes});
    else if (status.ok())
      LOG(log_, error, "the backup failed", {"error", status->error});
    if (const auto asked = asking_.extract(ticket)) asked.mapped()(std::move(status));
  }
}

// Listing the public keys creates the first root key, and with it the wrapping key. That must happen now, and
// not between sealing the kit and taking the snapshot.
void Backups::start(const backup::GatherKeys&) {
  deps_.queries.ask({core::server::ListPublicKeys{}}, lifetime_.guard([this](const auto& keys) {
    if (!keys.ok()) return answer({keys.error()});
    deps_.wrapping.gather(lifetime_.guard([this](const core::Status& gathered) { answer({gathered}); }));
  }));
}

void Backups::start(const backup::SealKit& work) {
  if (!deps_.wrapping.keys())
    return answer(
        {core::Error{core::Errc::unavailable,
                     "cannot back up the cluster's keys: no server has the key file secrets.keyring"}});
  if (const auto lost = unreadable_variables(*deps_.driver.view(), deps_.wrapping.keys()); lost > 0)
    return answer({core::Error{
        core::Errc::unavailable,
        std::to_string(lost) + " variables cannot be decrypted with the servers' secrets.keyring: put back "
                               "the file that they were written with, or purge them"}});
  const auto sealed = sealed_kit(work.public_key);
  sealed.ok() ? answer({.text = *sealed}) : answer({sealed.error()});
}

core::Result<std::string> Backups::sealed_kit(const std::string& public_key) const {
  core::server::RecoveryKit kit{deps_.authority.certificate(), deps_.authority.secrets(), {}};
  if (const auto& keyring = deps_.wrapping.keys())
    for (const auto& key : keyring->keys()) kit.wrapping_keys.push_back(format_key(key));
  TRY(const auto sealed,
      net::secure::seal_box(core::from_base64(public_key).value_or(""), core::to_json(kit)));
  return core::to_base64(sealed);
}

void Backups::seal_for(const std::string& public_key, net::uv::Done<core::Unit> done) {
  write_kit(public_key, {}, std::move(done));
}

void Backups::seal_keys(net::uv::Done<core::Unit> done) {
  const auto record = deps_.driver.view()->record(core::server::kRecoveryRecord);
  if (!record) return done(core::Unit{});
  const auto recovery = core::model::decode_record<core::server::RecoveryRecord>(*record);
  recovery.ok() ? write_kit(recovery->public_key, record->modify_index, std::move(done))
                : done(recovery.error());
}

void Backups::write_kit(const std::string& public_key, core::Index renews, net::uv::Done<core::Unit> done) {
  deps_.wrapping.gather(lifetime_.guard(
      [this, public_key, renews, done = std::move(done)](const core::Status& gathered) mutable {
        if (!gathered.ok()) return done(gathered);
        const auto sealed = sealed_kit(public_key);
        if (!sealed.ok()) return done(sealed.error());
        deps_.forwarder.submit(core::server::SealRecoveryKit{{{public_key, *sealed}, renews}},
                               lifetime_.guard([done = std::move(done)](const auto& written) mutable {
                                 done(written.ok() ? core::ok_status() : written.error());
                               }));
      }));
}

void Backups::start(const backup::Submit& work) {
  deps_.forwarder.submit(core::server::Command(work.command), lifetime_.guard([this](const auto& written) {
    written.ok() ? answer({.index = written->index}) : answer({written.error()});
  }));
}

void Backups::start(const backup::SaveState&) {
  deps_.archives.save(false, lifetime_.guard([this](core::Result<SavedState> saved) {
    if (!saved.ok()) return answer({saved.error()});
    state_ = std::move(*saved);
    answer({});
  }));
}

void Backups::start(const backup::DropState&) {
  on_worker([state = std::exchange(state_, {})]() mutable -> core::Result<backup::Done> {
    state.file.reset();  // deletes it, which takes time
    return backup::Done{};
  });
}

void Backups::start(const backup::Store& work) {
  on_worker([&env = deps_.env, plan = *plan_, data_dir = data_dir_,
             name = core::server::backup_name(deps_.driver.cluster_id(), work.at),
             kept = std::exchange(state_, {})]() mutable -> core::Result<backup::Done> {
    const auto state = std::move(kept);
    TRY(auto where, backup_place(env, plan)->put(name, BackupContent::of(state)));
    backup::Done done{.text = std::move(where), .bytes = state.bytes};
    if (done.text.starts_with('/')) note_storage(data_dir, done);
    return done;
  });
}

void Backups::start(const backup::Prune& work) {
  on_worker([&env = deps_.env, plan = *plan_, cluster = deps_.driver.cluster_id(),
             work]() -> core::Result<backup::Done> {
    const auto place = backup_place(env, plan);
    TRY(auto names, place->list(core::server::backup_prefix(cluster)));
    const auto newest = core::server::backup_name(cluster, work.newest);
    for (const auto& old : core::server::surplus_backups(std::move(names), cluster, newest, work.keep))
      TRY(place->remove(old));
    return backup::Done{};
  });
}

void Backups::on_worker(std::function<core::Result<backup::Done>()> work, std::function<void()> then) {
  if (!worker_) worker_.emplace(deps_.loop, net::uv::Worker::Options{.name = "backup"});
  const auto submitted = worker_->submit(
      std::move(work), lifetime_.guard([this, then = std::move(then)](core::Result<backup::Done> done) {
        if (done.ok() && then) return then();
        done.ok() ? answer(std::move(*done)) : answer({done.error()});
      }));
  if (!submitted.ok()) answer({submitted});
}

}  // namespace agent::server
