// SPDX-License-Identifier: MPL-2.0
// Data that a new allocation takes over from an earlier one on another node. Blocking; call on a worker.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "core/base/fields.h"

namespace agent::client {

inline constexpr const char* kDataTokenHeader = "X-Nomad-Token";
inline constexpr std::size_t kDataPieceBytes = 4 << 20;

struct DataEntry {
  std::string path;        // "alloc/data/db", "web/local/cache"
  std::uint32_t mode = 0;  // st_mode of stat(2)
  std::uint32_t uid = 0, gid = 0;
  std::uint64_t size = 0;
  core::WallTime modified;
  std::string target;  // only for symbolic links
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Path", &DataEntry::path);
    visit("Mode", &DataEntry::mode);
    visit("UID", &DataEntry::uid);
    visit("GID", &DataEntry::gid);
    visit("Size", &DataEntry::size);
    visit("Modified", &DataEntry::modified);
    visit("Target", &DataEntry::target);
  }
};
struct DataList {
  std::vector<DataEntry> entries;  // a directory comes before its content
  bool in_passes = false;          // instead of the entries: see ../copy/wire.h
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Entries", &DataList::entries);
    visit("InPasses", &DataList::in_passes);
  }
};

// The directories that are transferred: alloc/data and <task>/local.
std::vector<std::string> data_roots(const core::model::Allocation& alloc);
// Whether a root has a directory, a file or a symbolic link. True if that cannot be found out.
bool has_data(const AllocDir& dir, const std::vector<std::string>& roots);
// Whether `path` is one of the roots, or below one.
bool is_data(const std::vector<std::string>& roots, std::string_view path);

// Lists directories, files and symbolic links. Sockets and devices are skipped.
core::Result<DataList> list_data(const AllocDir& dir, const std::vector<std::string>& roots);
core::Result<core::Bytes> read_data(const AllocDir& dir, const std::string& path, std::uint64_t offset);

}  // namespace agent::client
