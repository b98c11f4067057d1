// SPDX-License-Identifier: MPL-2.0
// The happenings of a range of entries as bytes: blocks of happenings, then a sorted table from the hashes of
// ids to the blocks that have them. docs/formats/history.md describes the layout.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "core/history/happening.h"
#include "store/env.h"

namespace store::history {

using core::history::Happening;
using core::history::Visitor;

// A chapter while it grows in memory.
class Chapter {
 public:
  void add(Happening happening);
  std::size_t bytes() const { return blocks_.size() + postings_.size() * sizeof(std::uint64_t); }
  // Visits the happenings with this key, newest first. False: `visit` has had enough.
  Result<bool> walk(std::string_view key, const Visitor& visit) const;
  // The content of its file.
  Bytes finish();

 private:
  void end_block();

  Bytes blocks_;
  std::vector<std::uint64_t> postings_;  // hash of a key << 32 | offset of a block
  std::vector<Happening> newest_;        // in no block yet
};

// Like Chapter::walk, for a finished one. Errc::corrupt if what it reads is damaged.
Result<bool> walk_chapter(File& file, std::string_view key, const Visitor& visit);
// Has the disk read what walk_chapter() will need of these files, many reads at a time. Damage is left for
// that to find.
void read_ahead(std::span<const std::unique_ptr<File>> chapters, std::string_view key);

}  // namespace store::history
