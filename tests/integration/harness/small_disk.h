// SPDX-License-Identifier: MPL-2.0
// A file system of a few megabytes, to be filled by a test: a tmpfs in a separate mount namespace of this
// process, so that it disappears with the process in any case. Needs root.
#pragma once

#include <string>

#include "tests/integration/harness/cluster.h"

namespace integration {

class SmallDisk {
 public:
  explicit SmallDisk(int mebibytes);
  ~SmallDisk();
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;

  // Empty if it works, else the reason why it does not.
  const std::string& missing() const { return missing_; }
  const std::string& path() const { return directory_.path(); }
  // Fills all free space.
  void fill() const;
  // Deletes what fill() has written.
  void empty() const;

 private:
  Directory directory_;
  std::string missing_;
};

}  // namespace integration
