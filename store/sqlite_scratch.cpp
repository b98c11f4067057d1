// SPDX-License-Identifier: MPL-2.0
#include "store/sqlite_scratch.h"

#include <sqlite3.h>

#include <memory>
#include <utility>

namespace store {
namespace {

// SQLite's file layer takes no more than its largest page in one call.
constexpr std::size_t kScratchWriteBytes = 64 * 1024;

core::Status scratch_status(int result, const std::string& path) {
  if (result == SQLITE_OK) return core::ok_status();
  return core::Error{result == SQLITE_FULL ? core::Errc::no_space : core::Errc::io,
                     path + ": " + sqlite3_errstr(result)};
}

core::Status write_scratch(const std::string& path, const ScratchDatabase::NextBytes& next) {
  sqlite3* opened = nullptr;
  const int result =
      sqlite3_open_v2(path.c_str(), &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, nullptr);
  const std::unique_ptr<sqlite3, int (*)(sqlite3*)> handle(opened, sqlite3_close);
  TRY(scratch_status(result, path));
  sqlite3_file* file = nullptr;
  TRY(scratch_status(sqlite3_file_control(opened, "main", SQLITE_FCNTL_FILE_POINTER, &file), path));
  TRY(scratch_status(file->pMethods->xTruncate(file, 0), path));
  for (sqlite3_int64 at = 0;;) {
    TRY(const auto bytes, next());
    if (bytes.empty()) return core::ok_status();
    for (core::ByteView left = bytes; !left.empty();) {
      const auto part = left.substr(0, kScratchWriteBytes);
      TRY(scratch_status(file->pMethods->xWrite(file, part.data(), static_cast<int>(part.size()), at), path));
      at += static_cast<sqlite3_int64>(part.size());
      left.remove_prefix(part.size());
    }
  }
}

}  // namespace

core::Result<ScratchDatabase> ScratchDatabase::make(const std::string& path, const NextBytes& next,
                                                    std::int32_t application_id) {
  ScratchDatabase out;
  if (path == kInMemory) {
    core::Bytes all;
    for (;;) {
      TRY(const auto bytes, next());
      if (bytes.empty()) break;
      all += bytes;
    }
    TRY(out.db_, Connection::from_bytes(all, {.application_id = application_id}));
    return out;
  }
  out.file_ = path;
  TRY(write_scratch(path, next));
  TRY(out.db_, Connection::open(
                   path, {.access = Access::read_write, .application_id = application_id, .draft = true}));
  // A journal in memory would grow with the pages that a transaction changes.
  TRY(out.db_->execute("PRAGMA journal_mode = OFF"));
  return out;
}

ScratchDatabase::ScratchDatabase(ScratchDatabase&& other) noexcept
    : file_(std::exchange(other.file_, {})), db_(std::move(other.db_)) {}

ScratchDatabase::~ScratchDatabase() {
  db_.reset();
  if (file_.empty()) return;
  auto* const files = sqlite3_vfs_find(nullptr);
  files->xDelete(files, file_.c_str(), 0);
}

}  // namespace store
