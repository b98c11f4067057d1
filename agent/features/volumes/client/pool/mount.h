// SPDX-License-Identifier: MPL-2.0
// The file system of the pool: a subvolume if the volumes are on Btrfs, and else an image file beside them.
// All blocks of that file are allocated, so a full disk around it cannot fail a write within it.
#pragma once

#include <string>

#include "agent/client/paths/beneath.h"

namespace agent::client::pool {

// `volumes`: the folder of the node's volumes.

// Why this node can have no pool.
core::Status check_support(const std::string& volumes);
bool has_pool(const std::string& volumes);
// Otherwise the pool is a subvolume, and shares the free space of its disk.
bool has_image_file(int volumes);
// Mounts the pool if need be. With `create` it makes one.
core::Result<paths::Descriptor> open_pool(const std::string& volumes, bool create);
// Makes room for `more` bytes and some to spare, as far as the disk allows. False if there is no
// image file. Safe on any thread.
core::Result<bool> grow_pool(const std::string& volumes, std::uint64_t more = 0);
// Grows the pool if needed, like grow_pool(). Errc::no_space if writing `more` bytes would leave too little
// space for the tasks.
core::Status make_room(const std::string& volumes, std::uint64_t more = 0);

}  // namespace agent::client::pool
