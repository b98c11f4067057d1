// SPDX-License-Identifier: MPL-2.0
// Copies the state database to a single file and back. Such an image is a complete, compact SQLite file that
// includes its log position. store/snapshot makes it durable, adds a digest and manages it.
#pragma once

#include <functional>
#include <string>

#include "core/raft/types.h"
#include "store/env.h"
#include "store/sqlite.h"

namespace store::state {

// Writes the state that `reader` sees now to a new file, while the applier continues. Returns the image's log
// position and configuration. The file may not be fully synced yet; see Connection::copy_to for `between`.
// REQUIRES: no open transaction on `reader`; no file at `path`.
core::Result<core::raft::SnapshotMeta> write_image(Connection& reader, const std::string& path,
                                                   const std::function<core::Status()>& between = nullptr);

// Checks the image, including the digest of every row. store::snapshot::Snapshots calls this before it
// accepts an image. In images of older releases the rows are not verified, because their columns were
// different.
core::Status check_image(const std::string& path);

// Whether an earlier release, with other tables, wrote the image. False if it cannot be read.
bool has_earlier_schema(const std::string& path);

// Replaces the state database by a copy of the image and makes it durable. A crash leaves the old database,
// the new one, or none; in the last case call this again. REQUIRES: no connection to `live` is open.
core::Status recover_from_image(Env& env, const std::string& image, const std::string& live);

// Creates an empty state database with one sync; creating it in place takes a dozen. A crash leaves a
// complete database or none. REQUIRES: no file at `live`.
core::Status create_empty(Env& env, const std::string& live);

// Renames a state database that was found damaged while in use to <live>.damaged, so that the next start
// builds a new one. Connections to it may still be open.
core::Status set_aside(Env& env, const std::string& live);

// Removes a state database that is damaged or does not match the log, together with its write-ahead log.
core::Status discard(Env& env, const std::string& live);

}  // namespace store::state
