// SPDX-License-Identifier: MPL-2.0
// The index of the history: all happenings, in chapters named "<first entry>-<last entry>.idx". It is derived
// from the log and may have gaps, which store/history/past.h fills when somebody asks. So chapters that are
// lost or damaged cost only time.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "store/history/chapter.h"

namespace store::history {

class Journal {
 public:
  struct Range {
    core::Index first, last;
  };
  // Removes chapters that reach beyond `last`, the end of the log. A chapter is written when it has
  // `chapter_bytes`. `env` outlives the object.
  static Result<Journal> open(Env& env, std::string directory, core::Index last, std::size_t chapter_bytes);

  // The first entries of `wanted` that no chapter has.
  std::optional<Range> gap_in(Range wanted) const;
  // All happenings of these entries. REQUIRES: they are all in a gap.
  Status add(Range entries, std::vector<Happening> happenings);
  // See core::history::Walk; happenings before `within` end it. Errc::corrupt: a chapter was damaged or gone,
  // and is a gap now.
  Status walk(std::string_view id, Range within, const Visitor& visit);

  // Writes the chapters that are still in memory.
  Status flush();
  // Removes the chapters that have nothing after this entry.
  Status forget_through(core::Index last);
  std::uint64_t bytes() const;

 private:
  struct Known {
    core::Index last;
    std::uint64_t bytes = 0;           // of its file
    std::unique_ptr<Chapter> growing;  // null: it is a file
  };
  using Chapters = std::map<core::Index, Known>;  // by their first entry

  Journal(Env& env, std::string directory, std::size_t chapter_bytes)
      : env_(&env), directory_(std::move(directory)), chapter_bytes_(chapter_bytes) {}
  std::string path_of(const Chapters::value_type& chapter) const;
  Status write(Chapters::iterator chapter);
  void read_ahead_from(Chapters::iterator newest, core::Index first, std::string_view key) const;
  Result<bool> walk_file(Chapters::iterator chapter, std::string_view key, const Visitor& visit);

  Env* env_;
  std::string directory_;
  std::size_t chapter_bytes_;
  Chapters chapters_;
};

}  // namespace store::history
