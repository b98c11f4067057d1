// SPDX-License-Identifier: MPL-2.0
// The log, the state database and snapshots: does what core/server/saving and storing decide, as
// agent/server/storage does.
#include <utility>

#include "core/base/limits.h"
#include "store/log/tidy.h"
#include "store/state/commit.h"
#include "store/state/image.h"
#include "store/state/read/reader.h"
#include "store/state/results.h"
#include "tests/sim/server/node.h"

namespace sim {

using core::Errc;

void Node::carry_out(const core::raft::DiskRead& read) {
  if (const auto* log = std::get_if<core::raft::ReadLog>(&read)) {
    feed(core::server::RaftInput{
        core::raft::LogRead{log->to, log->from, log_->read(log->from, log->last, log->bytes_max)}});
  } else {
    const auto& piece = std::get<core::raft::ReadSnapshot>(read);
    feed(core::server::RaftInput{
        core::raft::SnapshotRead{piece.to, piece.snapshot, piece.offset,
                                 snapshots_->read(piece.snapshot, piece.offset, piece.bytes_max)}});
  }
}

void Node::save() {
  for (auto step = saving_->next(clock()); !std::holds_alternative<core::server::Saving::Rest>(step);
       step = saving_->next(clock())) {
    later(options_.timings.sync, [this, step] {
      if (const auto* tidy = std::get_if<core::server::Saving::Tidy>(&step))
        tidy_log(*tidy);
      else
        write_log();
    });
  }
}

void Node::write_log() {
  const auto saved = log_->save(saving_->batch());
  if (!saved.ok()) {
    if (!saving_->failed(saved.error(), clock())) return give_up(saved.error());
    return wake();
  }
  ledger_.on_saved(id_, log_->last());
  const auto durable = saving_->saved(log_->wants_preparing());
  for (const auto& envelope : durable.then_send) send_(id_, envelope);
  save();
  feed(core::server::RaftInput{durable.saved});
}

void Node::tidy_log(const core::server::Saving::Tidy& step) {
  const auto tidied = store::log::tidy(*log_, step.drop_before);
  if (!tidied.ok()) return saving_->not_tidied();
  saving_->tidied(step, tidied->dropped_all, tidied->more);
  save();
}

void Node::store() {
  std::visit([this](const auto& step) { start(step); }, storing_->next(clock()));
}

void Node::start(const core::server::Storing::Apply& apply) {
  later(options_.timings.apply,
        [this, entries = apply.entries] { tell(store::state::advance(*machine_, entries)); });
}

void Node::tell(core::Result<core::server::Applied> applied) {
  if (!applied.ok()) return give_up(applied.error());
  storing_->applied(applied->view->index(), clock());
  for (const auto& entry : applied->entries) ledger_.on_applied(id_, entry, applied->changes);
  check_early_answers(*applied);
  for (const auto& follower : followers_) follower(*applied);
  store();
  feed(std::move(*applied));
}

void Node::start(core::server::Storing::Install) {
  later(options_.timings.apply, [this] {
    const auto& kept = snapshots_->list();
    const auto found = std::find_if(kept.begin(), kept.end(),
                                    [&](const auto& one) { return one.meta.last == install_.last; });
    if (found == kept.end()) return give_up({Errc::not_found, "the snapshot to install is gone"});
    world_.say(name_ + " installs a snapshot at " + std::to_string(install_.last.index.value));
    auto installed = store::state::install(*machine_, found->path);
    if (!installed.ok() && storing_->failed(installed.error(), clock())) {
      tell_stored();
      return wake();
    }
    if (installed.ok()) storing_->installed(installed->view->index());
    tell(std::move(installed));
    tell_stored();
  });
}

// Entries are applied between this and the write, and between the write and its end.
void Node::start(core::server::Storing::Gather) {
  later(options_.timings.apply, [this] {
    const auto begun = machine_->begin_commit();
    if (!begun.ok()) return give_up(begun.error());
    storing_->gathered((*begun)->index());
    in(std::max(rng_.jitter(options_.timings.store), stalled_until_ - world_.now()), [this, commit = *begun] {
      commit->write();
      storing_->written(false, clock());
      store();
    });
    store();
  });
}

void Node::start(core::server::Storing::Finish) {
  const auto committed = machine_->end_commit();
  if (committed.ok())
    storing_->finished(clock());
  else if (!storing_->failed(committed.error(), clock()))
    return give_up(committed.error());
  store();
  tell_stored();
  wake();
}

void Node::when_stored(core::Index index, std::function<void(core::Status)> done) {
  if (auto has = storing_->has(index)) return done(std::move(*has));
  stored_waits_.emplace(index, std::move(done));
  store();
}

void Node::tell_stored() {
  while (!stored_waits_.empty() &&
         (storing_->refusal() || stored_waits_.begin()->first <= storing_->stored())) {
    const auto waited = stored_waits_.extract(stored_waits_.begin());
    waited.mapped()(storing_->refusal() ? core::Status(*storing_->refusal()) : core::ok_status());
  }
}

core::Result<core::Bytes> Node::save_backup() {
  if (server_->loading()) return core::Error{Errc::unavailable, name_ + " is loading its state"};
  const auto path = name_ + "/backup.db";
  static_cast<void>(disk_.remove(path));
  TRY(auto reader, store::state::open_reader(name_ + "/state.db"));
  TRY(store::state::write_image(reader, path));
  TRY(const auto file, disk_.open(path, store::Open::read));
  TRY(const auto size, file->size());
  return file->read_exactly(0, size);
}

void Node::take_snapshot() {
  when_stored(server_->view()->index(), [this](const core::Status& stored) {
    if (!stored.ok()) return world_.say(name_ + " cannot make a snapshot: " + stored.error().detail);
    const auto made = snapshots_->create(
        [this](const std::string& path, const auto& between) -> core::Result<core::raft::SnapshotMeta> {
          TRY(auto reader, store::state::open_reader(name_ + "/state.db"));
          return store::state::write_image(reader, path, between);
        });
    if (!made.ok()) return world_.say(name_ + " cannot make a snapshot: " + made.error().detail);
    static_cast<void>(
        snapshots_->keep(core::limits::kSnapshotsKept));  // what cannot be deleted now is deleted next time
    world_.say(name_ + " made a snapshot at " + std::to_string(made->meta.last.index.value));
    feed(core::server::RaftInput{
        core::raft::SnapshotTaken{.snapshot = made->meta, .trailing = options_.trailing}});
  });
}

}  // namespace sim
