// SPDX-License-Identifier: MPL-2.0
// The source's end of a copy (wire.h). Blocking; one call at a time.
#pragma once

#include <string>
#include <vector>

#include "agent/client/copy/wire.h"

namespace agent::client::copy {

class TreeSender {
 public:
  explicit TreeSender(const std::string& secret) : sums_(secret) {}

  // For a scan or a read. A pass sends the first of the trees that is not empty.
  core::Result<core::Bytes> answer(const Request& request, const std::vector<Tree>& trees);

 private:
  core::Status begin(const Request& request, const std::vector<Tree>& trees);
  core::Result<core::Bytes> scan(int base, Position at);
  core::Result<core::Bytes> read(int base, const std::vector<Range>& ranges) const;
  // Unset if a task has removed or replaced the file since it was listed. The next pass sees that.
  core::Result<std::optional<paths::Descriptor>> open(int base, const Entry& entry) const;

  BlockSums sums_;
  std::optional<std::uint64_t> pass_;
  bool last_ = false;
  Tree tree_;
  Listing listing_;
};

}  // namespace agent::client::copy
