// SPDX-License-Identifier: MPL-2.0
// Writes the client's records to its database, in order, and then does what had to wait for them.
//
// Only one save runs at a time. Changes made meanwhile, or in the same turn of the loop, are written together
// by the next one, so that a burst costs a few syncs instead of one per change.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/base/log.h"
#include "core/client/records.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/worker.h"
#include "store/client_state/client_db.h"

namespace agent::client {

class SaveQueue {
 public:
  // `disk` has one thread, and outlives the queue. `on_failed`: the records cannot be written.
  SaveQueue(net::uv::Loop& loop, net::uv::Worker& disk, std::shared_ptr<store::client_state::ClientDb> db,
            core::Logger logger, std::function<void(const core::Error&)> on_failed);

  void add(std::vector<core::client::Record> records);
  // Calls `then` when all that was added so far is on disk; never from within this call.
  void after(std::function<void()> then);

 private:
  struct Batch {
    std::vector<core::client::Record> records;
    std::vector<std::function<void()>> then;
  };

  void save();
  void saved(Batch& batch, const core::Status& status);
  void save_again(Batch& batch, const core::Error& error);

  net::uv::Worker& disk_;
  std::shared_ptr<store::client_state::ClientDb> db_;
  core::Logger log_;
  std::function<void(const core::Error&)> on_failed_;
  Batch waiting_;  // for the next transaction
  bool saving_ = false;
  unsigned saves_in_vain_ = 0;  // in a row
  net::uv::Deferred save_soon_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
