// SPDX-License-Identifier: MPL-2.0
// A temporary database that starts as a copy of given bytes, of any size: they go to a file piece by piece.
// The file is written through SQLite's own file layer, is never synced, and is removed with the object.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "store/sqlite.h"

namespace store {

inline constexpr std::string_view kInMemory = ":memory:";

class ScratchDatabase {
 public:
  // Returns the next bytes of the database; none at its end.
  using NextBytes = std::function<core::Result<core::Bytes>()>;

  // Replaces a file at `path`, which may be kInMemory. Errors are those of `next` and of Connection::open.
  static core::Result<ScratchDatabase> make(const std::string& path, const NextBytes& next,
                                            std::int32_t application_id);
  ScratchDatabase(ScratchDatabase&& other) noexcept;
  ScratchDatabase& operator=(ScratchDatabase&&) = delete;
  ~ScratchDatabase();

  // The database has no journal: a transaction that fails leaves it unusable.
  Connection& db() { return *db_; }

 private:
  ScratchDatabase() = default;

  std::string file_;  // empty: there is none to remove
  std::optional<Connection> db_;
};

}  // namespace store
