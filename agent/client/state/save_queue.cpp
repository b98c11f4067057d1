// SPDX-License-Identifier: MPL-2.0
#include "agent/client/state/save_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/client/state/record_store.h"

namespace agent::client {

SaveQueue::SaveQueue(net::uv::Loop& loop, net::uv::Worker& disk,
                     std::shared_ptr<store::client_state::ClientDb> db, core::Logger logger,
                     std::function<void(const core::Error&)> on_failed)
    : disk_(disk),
      db_(std::move(db)),
      log_(std::move(logger)),
      on_failed_(std::move(on_failed)),
      save_soon_(loop, [this] { save(); }) {}

void SaveQueue::add(std::vector<core::client::Record> records) {
  if (records.empty()) return;
  std::move(records.begin(), records.end(), std::back_inserter(waiting_.records));
  if (!saving_) save_soon_.schedule();
}

void SaveQueue::after(std::function<void()> then) {
  waiting_.then.push_back(std::move(then));
  if (!saving_) save_soon_.schedule();
}

void SaveQueue::save() {
  if (saving_) return;
  auto batch = std::make_shared<Batch>(std::exchange(waiting_, {}));  // a worker's job must be copyable
  if (batch->records.empty()) {
    for (const auto& then : batch->then) then();
    return;
  }
  saving_ = true;
  const auto submitted =
      disk_.submit([db = db_, batch]() -> core::Status { return put_records(*db, batch->records); },
                   lifetime_.guard([this, batch](const core::Status& status) { saved(*batch, status); }));
  if (!submitted.ok()) on_failed_(core::within("client state", submitted.error()));
}

void SaveQueue::saved(Batch& batch, const core::Status& status) {
  saving_ = false;
  if (!status.ok() && status.error().code == core::Errc::busy) return save_again(batch, status.error());
  if (!status.ok()) return on_failed_(core::within("client state", status.error()));
  saves_in_vain_ = 0;
  for (const auto& then : batch.then) then();
  save();
}

// Another program has the database locked, maybe for long. Each try waits for the database's busy timeout.
// Logs the 1st, 2nd, 4th ... failed try.
void SaveQueue::save_again(Batch& batch, const core::Error& error) {
  ++saves_in_vain_;
  if ((saves_in_vain_ & (saves_in_vain_ - 1)) == 0)
    LOG(log_, warn, "another program has the client's state locked: changes of tasks wait for the lock",
        {"error", error});
  std::move(waiting_.records.begin(), waiting_.records.end(), std::back_inserter(batch.records));
  std::move(waiting_.then.begin(), waiting_.then.end(), std::back_inserter(batch.then));
  waiting_ = std::move(batch);
  save();
}

}  // namespace agent::client
