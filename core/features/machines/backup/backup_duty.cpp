// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/backup/backup_duty.h"

#include <algorithm>
#include <utility>

#include "core/features/images/server/placing.h"
#include "core/features/machines/backup/saved_images.h"
#include "core/model/settings/trial.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/backups.h"

namespace core::server {
namespace {

// How often the duty checks whether a backup is due. That depends on the wall clock and the state, and both
// may jump.
constexpr Duration kBackupLooksApart = std::chrono::seconds(1);
constexpr int kBackupRounds = 3;
constexpr const char* kSealingFailed = "encrypting the keys for the backup: ";

Index kit_index(const model::StateView& view) {
  const auto record = view.record(kRecoveryRecord);
  return record ? record->modify_index : Index{};
}

}  // namespace

BackupStatus BackupDuty::status(const model::StateView& view) const {
  const auto record = view.record(kBackupRecord);
  const auto* stored = record ? model::contents_of<BackupStatus>(*record) : nullptr;
  auto out = stored != nullptr ? *stored : BackupStatus{};
  if (unnoted_ && unnoted_->attempted > out.attempted) out = out.after(*unnoted_);
  out.every = model::is_trial(view) ? Duration::zero() : schedule_.every;
  return out;
}

void BackupDuty::advance(const Moment& at, backup::Output& out) {
  if (!at.leads || schedule_.every <= Duration::zero() || model::is_trial(at.view)) return leading_.reset();
  if (!leading_) leading_ = Leading{at.wall, at.now};
  if (run_ || at.now < leading_->look_at) return;
  leading_->look_at = at.now + kBackupLooksApart;
  const auto last = status(at.view);
  if (!backup_due(last, schedule_.every, leading_->since, at.wall)) return;
  if (!lacks_images_ || lacks_images_->attempt.saved != last.saved ||
      lacks_images_->kit != kit_index(at.view) || at.wall < last.saved.at ||
      at.wall - last.saved.at >= schedule_.every)
    return on(backup::Asked{}, at, out);
  run_ = std::exchange(lacks_images_, std::nullopt);
  run_->tickets = {0};
  list_blobs(out);
}

std::optional<Instant> BackupDuty::next_deadline() const {
  return leading_ && !run_ ? std::optional(leading_->look_at) : std::nullopt;
}

void BackupDuty::step(const backup::Input& input, const Moment& at, backup::Output& out) {
  std::visit([&](const auto& in) { on(in, at, out); }, input.what);
}

void BackupDuty::on(const backup::Asked& in, const Moment& at, backup::Output& out) {
  if (model::is_trial(at.view))
    return out.ended.push_back({in.ticket, Error{Errc::unsupported, "a trial cluster makes no backups"}});
  if (schedule_.every <= Duration::zero())
    return out.ended.push_back({in.ticket, Error{Errc::unsupported, "this server has no snapshot_schedule"}});
  queued_.push_back(in.ticket);
  if (!run_) begin(out);
}

void BackupDuty::begin(backup::Output& out) {
  lacks_images_.reset();
  run_ = Run{.tickets = std::exchange(queued_, {})};
  enter(Stage::gathering, backup::GatherKeys{}, out);
}

void BackupDuty::enter(Stage stage, backup::Work work, backup::Output& out) {
  run_->stage = stage;
  out.work.push_back(std::move(work));
}

void BackupDuty::on(const backup::Done& in, const Moment& at, backup::Output& out) {
  ASSERT(run_);
  auto& run = *run_;
  const bool ok = in.status.ok();
  const auto error = ok ? std::string() : in.status.error().detail;
  switch (run.stage) {
    case Stage::gathering:
      return ok ? seal(at, out) : note(kSealingFailed + error, at, out);
    case Stage::sealing:
      if (!ok) return note(kSealingFailed + error, at, out);
      return enter(Stage::writing_kit, backup::Submit{SealRecoveryKit{{{run.public_key, in.text}, run.kit}}},
                   out);
    case Stage::writing_kit:
      if (!ok && in.status.error().code == Errc::conflict) return begin_again(at, out);
      if (!ok) return note(kSealingFailed + error, at, out);
      run.kit = in.index;
      add_images(at.view);
      return enter(Stage::saving, backup::SaveState{}, out);
    case Stage::saving:
      if (!ok) return note(error, at, out);
      // The recovery key was replaced, or a restore ran, while the state was saved. The snapshot's kit may
      // then lack keys that the snapshot needs.
      if (kit_index(at.view) != run.kit) return enter(Stage::dropping, backup::DropState{}, out);
      run.attempt.attempted = {at.wall};
      return enter(Stage::storing, backup::Store{at.wall}, out);
    case Stage::dropping:
      return begin_again(at, out);
    case Stage::storing:
      if (!ok) return note(error, at, out);
      run.attempt.saved = run.attempt.attempted;
      run.attempt.where = in.text;
      run.attempt.server = schedule_.server;
      run.attempt.bytes = in.bytes;
      run.attempt.beside_state = in.beside_state;
      run.attempt.remote = in.remote;
      add_images(at.view);  // again: the snapshot was taken between this call and the earlier one
      run.attempt.has_keys = run.kit != Index{};
      return enter(Stage::pruning, backup::Prune{run.attempt.saved.at, schedule_.keep}, out);
    case Stage::pruning:
      if (!ok) run.prune_error = "deleting old backups: " + error;
      return run.attempt.has_keys ? list_blobs(out) : note(run.prune_error, at, out);
    case Stage::listing:
      run.image_error = error;
      if (!in.text.empty()) run.prune_error = "deleting old images: " + in.text;
      if (ok) plan_copies({in.files.begin(), in.files.end()}, at.view);
      return copy_next(at, out);
    case Stage::copying:
      end_copy(in.status);
      return copy_next(at, out);
    case Stage::noting:
      for (const auto ticket : run.tickets) out.ended.push_back({ticket, status(at.view).after(run.attempt)});
      return queued_.empty() ? run_.reset() : begin(out);
  }
  UNREACHABLE();
}

void BackupDuty::seal(const Moment& at, backup::Output& out) {
  const auto record = at.view.record(kRecoveryRecord);
  run_->kit = kit_index(at.view);
  if (!record) return enter(Stage::saving, backup::SaveState{}, out);
  const auto recovery = model::decode_record<RecoveryRecord>(*record);
  if (!recovery.ok()) return note(kSealingFailed + recovery.error().detail, at, out);
  run_->public_key = recovery->public_key;
  enter(Stage::sealing, backup::SealKit{run_->public_key}, out);
}

void BackupDuty::begin_again(const Moment& at, backup::Output& out) {
  if (++run_->rounds > kBackupRounds)
    return note("the recovery kit changed during each attempt to save the state", at, out);
  enter(Stage::gathering, backup::GatherKeys{}, out);
}

void BackupDuty::add_images(const model::StateView& view) {
  for (const auto& image : backup::images_in_use(view)) run_->images[image.key] = image;
}

void BackupDuty::list_blobs(backup::Output& out) {
  std::set<std::string> names;
  for (const auto& [key, image] : run_->images)
    for (const auto& blob : image.content.blobs())
      names.insert(backup::saved_blob_name(run_->public_key, blob));
  enter(Stage::listing, backup::ListBlobs{run_->attempt.saved.at, {names.begin(), names.end()}}, out);
}

void BackupDuty::plan_copies(const std::set<std::string>& files, const model::StateView& view) {
  for (const auto& [key, earlier] : run_->images) {
    const auto image = model::image_in(view.record(model::image_key(key)));
    if (!image) continue;  // deleted meanwhile
    auto nodes = image_holders(view, *image);
    for (const auto& copy : image->copies)  // a node that has just been pushed to has not reported yet
      if (const auto node = view.node(copy.node);
          node && !node->away() && copy.state == model::CopyState::pending)
        nodes.push_back(node);
    if (nodes.empty()) nodes.emplace_back();
    for (const auto& blob : image->content.blobs())
      if (!backup::is_saved(run_->public_key, blob, files))
        for (const auto& node : nodes)
          run_->copies.push_back({image->pushed_as, {run_->public_key, key.ns, blob, node}});
  }
  std::ranges::reverse(run_->copies);
}

void BackupDuty::end_copy(const Status& outcome) {
  auto& copies = run_->copies;
  const auto ended = std::move(copies.back());
  copies.pop_back();
  const auto same = [&](const Copy& other) { return other.work.blob == ended.work.blob; };
  if (outcome.ok()) return (void)std::erase_if(copies, same);
  if (outcome.error().code != Errc::unavailable) copies.clear();
  if (std::ranges::none_of(copies, same)) run_->image_error = ended.image + ": " + outcome.error().detail;
}

void BackupDuty::copy_next(const Moment& at, backup::Output& out) {
  auto& run = *run_;
  while (!run.copies.empty() && !run.copies.back().work.node)
    end_copy(Error{Errc::unavailable, "no node that is up has a copy; push it again"});
  if (!run.copies.empty()) return enter(Stage::copying, run.copies.back().work, out);
  // After a success, the next backup is scheduled from the time of the snapshot. After a failure, the retry
  // is scheduled from now.
  run.attempt.attempted = run.image_error.empty() ? run.attempt.saved : Timestamp{at.wall};
  if (run.image_error.empty()) return note(run.prune_error, at, out);
  lacks_images_ = run;
  note("the state is saved, but not the pushed images: " + run.image_error, at, out);
}

void BackupDuty::note(std::string error, const Moment& at, backup::Output& out) {
  auto& attempt = run_->attempt;
  attempt.every = schedule_.every;
  if (!attempt.saved.at.set()) attempt.attempted = {at.wall};
  attempt.error = std::move(error);
  unnoted_ = attempt;
  enter(Stage::noting, backup::Submit{NoteBackup{{attempt}}}, out);
}

}  // namespace core::server
