// SPDX-License-Identifier: MPL-2.0
// The index of the history: all history entries, in index files named "<first entry>-<last entry>.idx". It is
// derived from the log and may have gaps, which store/history/past.h fills when somebody asks. So index files
// that are lost or damaged cost only time.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "store/history/index_file.h"

namespace store::history {

class Journal {
 public:
  struct Range {
    core::Index first, last;
  };
  // Removes index files that reach beyond `last`, the end of the log. An index file is written when it has
  // `index_file_bytes`. `env` outlives the object.
  static Result<Journal> open(Env& env, std::string directory, core::Index last,
                              std::size_t index_file_bytes);

  // The first entries of `wanted` that no index file has.
  std::optional<Range> gap_in(Range wanted) const;
  // All history entries of these entries. REQUIRES: they are all in a gap.
  Status add(Range entries, std::vector<HistoryEntry> history_entries);
  // See core::history::Walk; history entries before `within` end it. Errc::corrupt: an index file was damaged
  // or gone, and is a gap now.
  Status walk(std::string_view id, Range within, const Visitor& visit);

  // Writes the index files that are still in memory.
  Status flush();
  // Removes the index files that have nothing after this entry.
  Status forget_through(core::Index last);
  std::uint64_t bytes() const;

 private:
  struct Known {
    core::Index last;
    std::uint64_t bytes = 0;             // of its file
    std::unique_ptr<IndexFile> growing;  // null: it is a file
  };
  using IndexFiles = std::map<core::Index, Known>;  // by their first entry

  Journal(Env& env, std::string directory, std::size_t index_file_bytes)
      : env_(&env), directory_(std::move(directory)), index_file_bytes_(index_file_bytes) {}
  std::string path_of(const IndexFiles::value_type& index_file) const;
  Status write(IndexFiles::iterator index_file);
  void read_ahead_from(IndexFiles::iterator newest, core::Index first, std::string_view key) const;
  Result<bool> walk_file(IndexFiles::iterator index_file, std::string_view key, const Visitor& visit);

  Env* env_;
  std::string directory_;
  std::size_t index_file_bytes_;
  IndexFiles index_files_;
};

}  // namespace store::history
