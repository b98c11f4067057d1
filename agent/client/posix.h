// SPDX-License-Identifier: MPL-2.0
// Wrappers for the system calls that the client uses. They return errors as values, with the text "what:
// reason" and a code. Blocking; for small files only. Paths must be the agent's or the system's: those
// that a job or a task can influence are for paths/beneath.h.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "net/uv/pipe.h"

namespace agent::client::posix {

using net::uv::Descriptor;

// Makes an Error from errno. `what` names the call and its object, for example "mkdir /a/b".
core::Error failure(std::string_view what);

core::Status write_all(int file, std::string_view text, const std::string& shown);
core::Result<std::string> read_file(const std::string& path);
core::Status write_file(const std::string& path, std::string_view text);  // must exist: for /proc and cgroups
// Replaces the file atomically. `durable`: also synced, so that it survives a power failure.
core::Status replace_file(const std::string& directory, const std::string& name, std::string_view text,
                          bool durable);
core::Result<Descriptor> open_directory(const std::string& path);
// Creates the directory and its missing parents.
core::Status make_directories(const std::string& path, unsigned mode);
bool exists(const std::string& path);
std::vector<std::string> list(const std::string& directory);  // names, sorted; empty if it cannot be read

// The id of the machine's current boot, like "1a2b...".
std::string boot_id();
// The start time of a process in clock ticks since boot; 0 if there is none, or only a zombie.
std::uint64_t start_ticks(std::int32_t pid);
// That a process has read from and written to files and sockets; 0 if the kernel does not say.
std::uint64_t bytes_transferred(std::int32_t pid);

}  // namespace agent::client::posix
