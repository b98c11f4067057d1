// SPDX-License-Identifier: MPL-2.0
// Damages files in a server's data directory.
#pragma once

#include <ios>
#include <string>
#include <vector>

namespace integration {

// The offset of the first record in a log segment.
inline constexpr std::streamoff kSegmentHeader = 4096;

// Flips a bit of the byte at this offset.
void flip(const std::string& path, std::streamoff offset);
// Flips a bit at every occurrence of the text; returns their number.
std::size_t flip_text(const std::string& path, const std::string& text);
// The files with that extension, sorted by name.
std::vector<std::string> files(const std::string& directory, const std::string& extension);
std::string first_segment(const std::string& data_dir);
// The names of snapshots begin with the index of their last entry.
std::string newest_snapshot(const std::string& data_dir);

}  // namespace integration
