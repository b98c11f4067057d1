// SPDX-License-Identifier: MPL-2.0
// Copies a directory's content, or one of its files or folders, into a directory of the agent. It follows no
// link, and works in short steps. Blocking.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/client/copy/attributes.h"
#include "agent/features/volumes/client/local_copy.h"

namespace agent::client::transfer {

class PathCopy {
 public:
  // With a `path`, `to` gets one entry with the last part of that as its name. `at_rest`: the copy is
  // verified.
  static core::Result<std::unique_ptr<PathCopy>> begin(const std::string& from, const std::string& path,
                                                       const std::string& to, bool at_rest);
  // True when the copy is complete.
  core::Result<bool> advance();

 private:
  struct File {
    paths::Descriptor from, to;
    copy::Entry attributes;
  };

  std::optional<LocalCopy> tree_;
  std::optional<File> file_;
  std::string to_, name_;
};

}  // namespace agent::client::transfer
