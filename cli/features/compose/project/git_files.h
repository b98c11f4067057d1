// SPDX-License-Identifier: MPL-2.0
// What git says of the files in a folder. Paths are relative to the folder.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace cli::project {

// Runs git in the folder, and returns the last line of its output. Empty if git is not installed, or fails.
std::string git_line(const std::string& folder, std::vector<std::string> words);

class GitFiles {
 public:
  using Paths = std::set<std::string>;

  // Unset if the folder is in no repository. An error if it is in one that git cannot read.
  static core::Result<std::optional<GitFiles>> open(const std::string& folder);

  bool is_shallow() const { return is_shallow_; }
  Paths tracked() const;
  // Those that a rule ignores, even if they are tracked. They need not exist, and must not lead through a
  // link.
  Paths ignored(const std::vector<std::string>& paths) const;
  // The files that the history of the checkout or its working tree has deleted.
  Paths deleted() const;

 private:
  GitFiles(std::string folder, bool is_shallow) : folder_(std::move(folder)), is_shallow_(is_shallow) {}

  std::string folder_;
  bool is_shallow_;
};

}  // namespace cli::project
