// SPDX-License-Identifier: MPL-2.0
// Some happenings in few bytes: each text once, UUIDs in 16 bytes, and numbers in as many bytes as they need.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/history/happening.h"

namespace store::history {

// By which a happening is found; some may be empty.
std::array<std::string_view, 4> keys_of(const core::history::Happening& happening);

core::Bytes encode_block(std::span<const core::history::Happening> happenings);
// Those that have the key, in order. Errc::corrupt.
core::Result<std::vector<core::history::Happening>> decode_block(core::ByteView block, std::string_view key);

}  // namespace store::history
