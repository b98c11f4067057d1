// SPDX-License-Identifier: MPL-2.0
// Access to the file system. Everything in store/ reads and writes through an Env, so that tests can replace
// it.
//
// Nothing is durable until it is synced: a file's bytes with File::sync, a file's name (create, rename,
// remove) with Env::sync_directory on its directory. Every error names the path and has one of these codes:
// no_space, permission, not_found, conflict (exists already), in_use, corrupt (shorter than it must be), io.
// All calls block. The implementation for real files is store/env_posix.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace store {

using core::Bytes;
using core::ByteView;
using core::Errc;
using core::Error;
using core::Result;
using core::Status;

// An open file. The destructor closes it; call close() first if you need to know whether that succeeded.
class File {
 public:
  virtual ~File() = default;

  // Reads `size` bytes into `into`; fewer only at the end of the file.
  virtual Result<std::size_t> read_at(std::uint64_t offset, char* into, std::size_t size) = 0;
  // Lets the disk begin to read these bytes, and returns at once. Only a hint.
  virtual void read_ahead(std::uint64_t /*offset*/, std::size_t /*size*/) {}
  // Writes all of `bytes`, growing the file if needed. After a failure any part of them may have been
  // written.
  virtual Status write_at(std::uint64_t offset, ByteView bytes) = 0;
  // Makes all earlier writes durable. After one failure every later call fails too: the kernel may have
  // dropped the unwritten pages and marked them clean, so a second sync could succeed although data is lost.
  virtual Status sync() = 0;
  virtual Result<std::uint64_t> size() = 0;
  virtual Status truncate(std::uint64_t size) = 0;
  // Grows the file to `size` and reserves its blocks; new bytes read as zero.
  virtual Status allocate(std::uint64_t size) = 0;
  virtual Status close() = 0;
  virtual const std::string& path() const = 0;

  Status append(ByteView bytes) {
    TRY(const auto end, size());
    return write_at(end, bytes);
  }
  // Exactly `size` bytes, or Errc::corrupt naming the offset where the file ends.
  Result<Bytes> read_exactly(std::uint64_t offset, std::size_t size_wanted) {
    Bytes bytes(size_wanted, '\0');
    TRY(fill(offset, bytes));
    return bytes;
  }
  // The same into memory of the caller: as many bytes as `bytes` has.
  Status fill(std::uint64_t offset, Bytes& bytes) {
    TRY(const auto got, read_at(offset, bytes.data(), bytes.size()));
    if (got == bytes.size()) return core::ok_status();
    return Error{Errc::corrupt, path() + ": ends at offset " + std::to_string(offset + got) + ", " +
                                    std::to_string(bytes.size() - got) + " bytes more were expected"};
  }
};

// Held until destroyed, or until the process ends.
class Lock {
 public:
  virtual ~Lock() = default;
};

enum class Open {
  read,     // must exist
  write,    // must exist; read and write
  create,   // must not exist; read and write
  replace,  // made if missing, emptied if not; read and write
};

class Env {
 public:
  virtual ~Env() = default;

  virtual Result<std::unique_ptr<File>> open(const std::string& path, Open how) = 0;
  virtual Result<bool> exists(const std::string& path) = 0;
  // Atomic; replaces `to` if it exists.
  virtual Status rename(const std::string& from, const std::string& to) = 0;
  virtual Status remove(const std::string& path) = 0;
  // Names in `directory`, sorted, without "." and "..".
  virtual Result<std::vector<std::string>> list(const std::string& directory) = 0;
  // Makes the directory and its missing parents, durably. No error if it exists already.
  virtual Status make_directories(const std::string& path) = 0;
  virtual Status sync_directory(const std::string& path) = 0;
  // Creates `path` if missing and locks it for this process; Errc::in_use if another process holds the lock.
  virtual Result<std::unique_ptr<Lock>> lock(const std::string& path) = 0;
  // Free space for this process on the file system that holds `path`.
  virtual Result<std::uint64_t> free_bytes(const std::string& path) = 0;
};

}  // namespace store
