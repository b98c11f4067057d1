// SPDX-License-Identifier: MPL-2.0
// Follows the access log of a proxy. Blocking.
#pragma once

#include <cstdint>
#include <string>

namespace agent::client {

class AccessLogReader {
 public:
  // What has been written since the last call, or only the end of it if that is much. `root` is the open
  // `directory` of the proxy's allocation.
  std::string read_on(int root, const std::string& directory);
  // Makes the next call return the end of the log, whether it was read before or not.
  void rewind() { file_.clear(); }

 private:
  std::string file_;
  std::int64_t offset_ = 0;
};

}  // namespace agent::client
