// SPDX-License-Identifier: MPL-2.0
// Some history entries in few bytes: each text once, UUIDs in 16 bytes, and numbers in as many bytes as they
// need.
#pragma once

#include <array>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/history/history_entry.h"

namespace store::history {

// By which a history entry is found; some may be empty.
std::array<std::string_view, 5> keys_of(const core::history::HistoryEntry& history_entry);

core::Bytes encode_block(std::span<const core::history::HistoryEntry> history_entries);
// Those that have the key, in order. Errc::corrupt.
core::Result<std::vector<core::history::HistoryEntry>> decode_block(core::ByteView block,
                                                                    std::string_view key);

}  // namespace store::history
