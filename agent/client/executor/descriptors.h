// SPDX-License-Identifier: MPL-2.0
// Receives open files over a Unix socket.
#pragma once

#include <span>

namespace agent::client {

// Reads one byte with exactly so many descriptors, at most four. Returns false if something else comes.
bool receive_descriptors(int socket, std::span<int> descriptors);

}  // namespace agent::client
