// SPDX-License-Identifier: MPL-2.0
// Writes a .tar.gz file by file. What was added is in it even if the program ends before close().
#pragma once

#include <fstream>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/result.h"
#include "core/base/time.h"

namespace cli {

class Archive {
 public:
  // Errc::conflict: the file exists already; io.
  static core::Result<Archive> create(const std::string& path);

  // REQUIRES: at most 100 bytes of name.
  core::Status add(const std::string& name, std::string_view content, core::WallTime modified);
  core::Status close();

 private:
  explicit Archive(std::ofstream file) : file_(std::move(file)) {}
  core::Status append(std::string_view blocks);

  std::ofstream file_;
};

}  // namespace cli
