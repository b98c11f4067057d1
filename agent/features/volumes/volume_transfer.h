// SPDX-License-Identifier: MPL-2.0
// The user's end of `volume import` and `volume export`. Blocking. A transfer that is begun again sends only
// the blocks that the other end lacks. One that succeeds has copied a source that did not change meanwhile,
// unless it is `live`.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace agent {

struct TransferProgress {
  std::uint64_t done = 0, total = 0;  // bytes; `total` is an estimate, and 0 if it is unknown
  std::uint64_t sent = 0;             // the part of `done` that the other end lacked
  std::uint64_t entries = 0;
  std::uint64_t privileged = 0;  // files with a set-user-id or set-group-id bit, or with capabilities
  std::uint64_t lost_acls = 0;   // that an archive has only as text
};

struct Transfer {
  // Sends a request to the volume's node, and returns the answer.
  std::function<core::Result<core::Bytes>(core::Bytes)> ask;
  std::function<void(const TransferProgress&)> show = [](const TransferProgress&) {};
  // Is called when all data is there, and can still fail the transfer.
  std::function<core::Status()> confirm = core::ok_status;
  bool live = false;
};

struct Imported {
  std::string entry;      // of the node's trash, to be undeleted
  bool replaces = false;  // the volume exists, and may be replaced
};
core::Result<Imported> import_folder(const std::string& path, const Transfer& transfer);
// A tar archive, which may be compressed. A regular file is checked as a whole before anything is sent. A
// pipe must have each directory before its content.
core::Result<Imported> import_archive(int file, const Transfer& transfer);

// Both overwrite what an earlier attempt has left there, and sync it.
core::Status export_folder(const std::string& path, bool setuid, const Transfer& transfer);
// `top`: the name of the volume's own directory in the archive.
core::Status export_archive(int file, const std::string& top, const Transfer& transfer);

}  // namespace agent
