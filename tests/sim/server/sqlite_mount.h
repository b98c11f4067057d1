// SPDX-License-Identifier: MPL-2.0
// Puts SQLite's files on a store::Env. While a mount exists, databases of this process whose path begins with
// its directory are stored there, with their write-ahead logs, and so are subject to the simulated disk's
// faults. The mount also holds the locks and the shared-memory index of the log; destroying it corresponds to
// the end of the process.
//
// SQLite sees a fixed date, and its random numbers start again with each mount, so the same calls write the
// same bytes. While there are mounts, paths outside of them cannot be opened; ":memory:" works.
#pragma once

#include <memory>
#include <string>

#include "store/env.h"

namespace sim {

class SqliteMount {
 public:
  // If several mounts have the same directory, the newest one is used. `env` must outlive this.
  SqliteMount(const std::string& directory, store::Env& env);
  SqliteMount(const SqliteMount&) = delete;
  SqliteMount& operator=(const SqliteMount&) = delete;
  // REQUIRES: all connections opened through it are closed.
  ~SqliteMount();

  struct State;

 private:
  std::unique_ptr<State> state_;
};

}  // namespace sim
