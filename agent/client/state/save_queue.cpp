// SPDX-License-Identifier: MPL-2.0
#include "agent/client/state/save_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/client/state/record_store.h"

namespace agent::client {
namespace {

// Runs on the worker. `full`: whether the disk is, before and after.
core::Status put_with_reserve(store::client_state::ClientDb& db, const DiskReserve& reserve,
                              const std::vector<core::client::Record>& records, bool& full) {
  for (bool first = true;; first = false) {
    auto status = put_records(db, records);
    // A save into space that the database has already succeeds on a full disk too.
    if (status.ok() && first) full = !reserve.refill() && (full || reserve.is_full({core::Errc::io, ""}));
    if (status.ok() || !reserve.is_full(status.error())) return status;
    full = true;
    if (!first && !reserve.spend_on_save()) return core::Error{core::Errc::no_space, status.error().detail};
    (void)db.reuse_log();  // if this fails, so does the next try
  }
}

}  // namespace

SaveQueue::SaveQueue(net::uv::Loop& loop, net::uv::Worker& disk,
                     std::shared_ptr<store::client_state::ClientDb> db, DiskReserve reserve,
                     core::Logger logger, Outlets outlets)
    : disk_(disk),
      db_(std::move(db)),
      reserve_(std::move(reserve)),
      log_(std::move(logger)),
      outlets_(std::move(outlets)),
      save_soon_(loop, [this] { save(); }) {}

void SaveQueue::Batch::append(Batch later) {
  std::ranges::move(later.records, std::back_inserter(records));
  std::ranges::move(later.actions, std::back_inserter(actions));
  std::ranges::move(later.then, std::back_inserter(then));
}

void SaveQueue::add(core::client::Save save) {
  if (save.empty()) return;
  waiting_.append({std::move(save.records), std::move(save.then), {}});
  if (!saving_) save_soon_.schedule();
}

void SaveQueue::after(std::function<void()> then) {
  waiting_.then.push_back(std::move(then));
  if (!saving_) save_soon_.schedule();
}

void SaveQueue::finish(Batch& batch) const {
  outlets_.carry_out(std::move(batch.actions));
  for (const auto& then : batch.then) then();
}

// While the disk is full, a batch without records goes to the worker too, which tries to refill the reserve.
void SaveQueue::save() {
  if (saving_) return;
  auto batch = std::make_shared<Batch>(std::exchange(waiting_, {}));  // a worker's job must be copyable
  if (batch->records.empty() && (!full_ || batch->actions.empty())) return finish(*batch);
  saving_ = true;
  batch->full = full_;
  const auto submitted =
      disk_.submit([db = db_, reserve = reserve_,
                    batch] { return put_with_reserve(*db, reserve, batch->records, batch->full); },
                   lifetime_.guard([this, batch](const core::Status& status) { saved(*batch, status); }));
  if (!submitted.ok()) outlets_.on_failed(core::within("client state", submitted.error()));
}

// Of failures in a row the 1st, 2nd, 4th ... are logged.
void SaveQueue::saved(Batch& batch, const core::Status& status) {
  if (std::exchange(full_, batch.full) != batch.full) outlets_.on_disk_full(full_);
  saving_ = false;
  if (status.ok()) {
    saves_in_vain_ = 0;
    finish(batch);
    return save();
  }
  const bool locked = status.error().code == core::Errc::busy;
  if (!locked && status.error().code != core::Errc::no_space)
    return outlets_.on_failed(core::within("client state", status.error()));
  ++saves_in_vain_;
  const bool logged = (saves_in_vain_ & (saves_in_vain_ - 1)) == 0;
  batch.append(std::move(waiting_));
  waiting_ = std::move(batch);
  if (locked) {  // maybe for long; each try waits for the database's busy timeout
    if (logged)
      LOG(log_, warn, "another program has the client's state locked: changes of tasks wait for the lock",
          {"error", status.error()});
    return save();
  }
  if (logged)
    LOG(log_, error, "cannot save the client's state: no task starts until the disk has room",
        {"error", status.error()});
  outlets_.overtake(waiting_.actions)();
}

}  // namespace agent::client
