// SPDX-License-Identifier: MPL-2.0
// Writes the client's records to its database, in order, and then does what had to wait for them.
//
// Only one save runs at a time. Changes made meanwhile, or in the same turn of the loop, are written together
// by the next one, so that a burst costs a few syncs instead of one per change.
//
// On a full disk a save uses the reserve. If it fails all the same, it is repeated with each later change.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "agent/client/state/reserve.h"
#include "core/base/log.h"
#include "core/client/io.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"
#include "store/client_state/client_db.h"

namespace agent::client {

class SaveQueue {
 public:
  using Actions = std::vector<core::client::Action>;
  struct Outlets {
    std::function<void(Actions)> carry_out;
    // A save has failed for a full disk. Takes the actions out of `waiting` that need not wait for it, and
    // returns what to do for them.
    std::function<std::function<void()>(Actions& waiting)> overtake;
    std::function<void(bool)> on_disk_full;             // when that changes
    std::function<void(const core::Error&)> on_failed;  // the records cannot be written
  };

  // `disk` has one thread, and outlives the queue.
  SaveQueue(net::uv::Loop& loop, net::uv::Worker& disk, std::shared_ptr<store::client_state::ClientDb> db,
            DiskReserve reserve, core::Logger logger, Outlets outlets);

  void add(core::client::Save save);
  // Calls `then` when all that was added so far is on disk and carried out; never from within this call.
  void after(std::function<void()> then);

 private:
  struct Batch {
    std::vector<core::client::Record> records;
    Actions actions;
    std::vector<std::function<void()>> then;
    bool full = false;  // set by the worker

    void append(Batch later);
  };

  void save();
  void saved(Batch& batch, const core::Status& status);
  void finish(Batch& batch) const;

  net::uv::Worker& disk_;
  std::shared_ptr<store::client_state::ClientDb> db_;
  DiskReserve reserve_;
  core::Logger log_;
  Outlets outlets_;
  Batch waiting_;  // for the next transaction
  bool saving_ = false;
  bool full_ = false;           // from a save that found the disk full until the reserve is whole again
  unsigned saves_in_vain_ = 0;  // in a row
  net::uv::Deferred save_soon_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
