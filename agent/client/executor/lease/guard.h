// SPDX-License-Identifier: MPL-2.0
// `nomad executor guard HOST PORT CONTAINER SIGNAL MARK`: holds the lease of a container that an engine runs.
// Descriptor 3 is its lease socket. HOST is a path if the engine has a Unix socket.
//
// When the lease runs out, the guard creates the file MARK, sends SIGNAL and later kills the container. It
// signals the container's process itself if it can tether it, and asks the engine otherwise. It ends with the
// container.
#pragma once

namespace agent::client {

inline constexpr const char* kGuard = "guard";

// argv[0] is kGuard. The process that was started ends at once; its child is the guard.
int run_guard(int argc, char** argv);

}  // namespace agent::client
