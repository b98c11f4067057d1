// SPDX-License-Identifier: MPL-2.0
// The paths that a template may read and write: in its task's directory, and in the directory that the
// group's tasks share.
#pragma once

#include <optional>
#include <string>

#include "agent/client/driver.h"
#include "core/base/result.h"

namespace agent::client {

using paths::Owner;
using paths::Place;

// Accepts "local/app.conf", "../alloc/data/x", "/secrets/key", or an absolute path below either directory.
// Errc::denied for all other paths. The root of the result is the allocation's directory.
core::Result<Place> place_of(std::string_view path, const TaskDirs& dirs);

// Does not follow symbolic links, because the task could have created them.
core::Result<std::string> read_from(const Place& place);
core::Result<core::WallTime> written_at(const Place& place);

// Writes the file atomically and creates missing directories, which everyone may write to if that holds for
// the file. Returns true if the text changed. Mode and owner are set in any case, but no set-user-id or
// set-group-id bit.
core::Result<bool> write_to(const Place& place, std::string_view text, const Owner& owner);

}  // namespace agent::client
