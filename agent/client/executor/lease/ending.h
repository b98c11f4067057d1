// SPDX-License-Identifier: MPL-2.0
// An update in place reaches a supervisor as a file, which those of earlier releases do not read.
#pragma once

#include "agent/client/executor/wire.h"
#include "agent/client/posix.h"

namespace agent::client {

inline Ending current_ending(const Launch& launch) {
  const auto text = posix::read_file(launch.control_dir + "/" + kStopFile);
  const auto updated = text.ok() ? parse_ending(*text) : text.error();
  return updated.ok() ? *updated : launch.ending();
}

}  // namespace agent::client
