// SPDX-License-Identifier: MPL-2.0
// The file of the audit log. Lines are gathered on the loop and appended on a thread. If the disk is full or
// too slow they are lost, which is logged; the agent goes on.
#pragma once

#include <memory>
#include <string>

#include "core/base/log.h"
#include "net/uv/worker.h"

namespace agent {

class AuditFile {
 public:
  AuditFile(net::uv::Loop& loop, std::string path, core::Logger logger);
  // Writes what is left.
  ~AuditFile();

  // Opens the file, or creates it; only its owner may read it. Call it again after the file was renamed.
  // After an error the file that was open stays in use.
  core::Status open();
  // `line` ends with a newline. REQUIRES: open() has succeeded.
  void add(const std::string& line);

 private:
  struct Open;
  void write_gathered();
  void lose(std::size_t lines, const std::string& why);

  std::string path_;
  core::Logger log_;
  std::shared_ptr<Open> file_;  // shared with the write that is under way
  std::string gathered_;
  std::size_t lost_ = 0;  // lines since the last write that succeeded
  bool writing_ = false;
  net::uv::Worker worker_;
};

}  // namespace agent
