// SPDX-License-Identifier: MPL-2.0
// The answer of Gateway::read_log. It has a header of its own so that other handlers do not depend on Raft.
#pragma once

#include <vector>

#include "core/raft/types.h"

namespace agent {

// A part of a server's log. Its indexes are those of the API (core/model/settings/epochs.h).
struct LogPage {
  std::vector<core::raft::Entry> entries;  // committed entries from the requested index on
  core::Index committed;                   // the last committed entry
};

}  // namespace agent
