// SPDX-License-Identifier: MPL-2.0
#include "store/history/replica.h"

#include <algorithm>

#include "core/model/log/payload.h"
#include "store/by_two.h"
#include "store/snapshot/format.h"
#include "store/state/image.h"
#include "store/state/read/reader.h"
#include "store/state/results.h"

namespace store::history {
namespace {

// Changes that are not written yet take memory; rows that change often are written once for so many entries.
constexpr std::uint64_t kUnwrittenMax = 65536;

Status copy_checkpoint(Env& env, File& checkpoint, const std::string& path) {
  TRY(const auto trailer, snapshot::read_trailer(checkpoint));
  TRY(const auto copy, env.open(path, Open::replace));
  for (std::uint64_t at = 0; at < trailer.database_bytes; at += snapshot::kPieceBytes) {
    TRY(const auto piece, checkpoint.read_exactly(at, std::min<std::uint64_t>(snapshot::kPieceBytes,
                                                                              trailer.database_bytes - at)));
    TRY(copy->write_at(at, piece));
    // SQLite would sync all of it at once, and the log would wait for the disk meanwhile.
    if (at > 0 && at % (8 * snapshot::kUnsyncedBytesMax) == 0) TRY(copy->sync());
  }
  TRY(const auto digest, snapshot::digest_of(*copy, trailer.database_bytes));
  if (digest != trailer.digest)
    return Error{Errc::corrupt, checkpoint.path() + ": does not match its digest"};
  return copy->close();
}

// An entry that cannot be decoded is left to the state machine, which says why.
void decode(std::vector<log::Entry>& entries) {
  for (auto& entry : entries) {
    if (entry.kind != core::raft::EntryKind::command) continue;
    if (auto event = core::model::decode_event(entry.type, *entry.payload); event.ok())
      entry.decoded = std::make_shared<std::any>(std::move(*event));
  }
}

// Later releases create a cluster with the settings of its scheduler.
bool is_of_first_release(const log::Entry& entry) {
  using core::model::ClusterCreated;
  if (entry.kind != core::raft::EntryKind::command || entry.type != ClusterCreated::kType) return false;
  const auto created = core::from_json<ClusterCreated>(*entry.payload);
  return created.ok() && !created->scheduler;
}

}  // namespace

Result<std::unique_ptr<Replica>> Replica::load(Env& env, const Archive& archive, const Checkpoint& checkpoint,
                                               std::string path, const state::Omitted& omitted) {
  std::unique_ptr<Replica> out(new Replica(env, std::move(path), checkpoint.last.index));
  if (checkpoint.last.index == Index{}) {
    TRY(state::create_empty(env, out->path_));
  } else {
    TRY(const auto file, archive.open(checkpoint));
    TRY(copy_checkpoint(env, *file, out->path_));
  }
  TRY(out->machine_, state::StateMachine::open(out->path_));
  if (out->machine_->applied() != checkpoint.last)
    return Error{Errc::corrupt, "the snapshot of entry " + to_string(checkpoint.last.index) +
                                    " contains the state of a different entry"};
  out->machine_->omit(omitted);
  out->crosses_upgrade_ = out->machine_->migrated();
  return out;
}

// The files lose their names first, so that SQLite does not write a checkpoint that nobody will read.
Replica::~Replica() {
  for (const auto* suffix : {"", "-wal", "-shm"}) static_cast<void>(env_.remove(path_ + suffix));
}

// Reading and decoding are two fifths of the work, so a second thread does them for the next call.
Result<core::server::Applied> Replica::advance(const Archive& archive, Index last) {
  auto entries = std::exchange(ahead_, {});
  if (entries.empty() || entries.back().id.index > last) {
    TRY(entries, entries_.read(archive, applied().next(), last));
  }
  if (core::raft::chain_digest(machine_->meta().digest, entries.front()) != entries.front().digest)
    return Error{Errc::corrupt,
                 "entry " + to_string(entries.front().id.index) + " does not continue the state before it"};
  const auto restore = std::find_if(entries.begin(), entries.end(), [](const log::Entry& entry) {
    return entry.type == core::model::SnapshotRestored::kType;
  });
  entries.erase(restore == entries.begin() ? std::next(restore) : restore, entries.end());
  if (std::any_of(entries.begin(), entries.end(), is_of_first_release)) crosses_upgrade_ = true;
  if (unwritten_ >= kUnwrittenMax) TRY(database());
  unwritten_ += entries.size();
  const auto end = entries.back().id.index;
  if (end == last) return state::advance(*machine_, entries);
  std::optional<Result<core::server::Applied>> out;
  by_two([&] { out = state::advance(*machine_, entries); },
         [&] {
           auto next = entries_.read(archive, end.next(), last);
           if (!next.ok()) return;  // the next call meets the error
           ahead_ = std::move(*next);
           decode(ahead_);
         });
  return std::move(*out);
}

Result<Connection*> Replica::database() {
  TRY(machine_->commit());
  unwritten_ = 0;
  if (!reader_) {
    TRY(reader_, state::open_reader(path_));
  }
  return &*reader_;
}

}  // namespace store::history
