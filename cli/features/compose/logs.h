// SPDX-License-Identifier: MPL-2.0
// Prints log lines as `compose logs` does.
#pragma once

#include "cli/features/compose/stack.h"
#include "core/logs/merge.h"

namespace cli::compose {

// REQUIRES: the command has the flags -timestamps and -no-log-prefix.
class LogPrinter {
 public:
  // `number`: only the container with this number; 0: all.
  LogPrinter(const Call& call, Names services, std::int64_t number = 0);
  // Returns false if the output is closed.
  bool take(const core::logs::Line& line);
  bool incomplete() const { return incomplete_; }  // a node did not respond

 private:
  const Call& call_;
  Names services_;
  std::int64_t number_;
  std::size_t width_ = 0;
  bool incomplete_ = false;
};

}  // namespace cli::compose
