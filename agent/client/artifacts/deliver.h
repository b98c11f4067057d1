// SPDX-License-Identifier: MPL-2.0
// Moves the files that fetch.h has left in the work directory to the artifact's destination, and gives it to
// its owner. This runs with the agent's rights, and follows no link.
#pragma once

#include <string>

#include "agent/client/artifacts/order.h"
#include "core/base/result.h"
#include "core/model/job/keywords.h"

namespace agent::client {

struct Fetched {
  int work = -1;
  std::string part;  // a path inside the download; empty: all of it
  core::Keyword<core::model::ArtifactMode> mode;
  int base = -1;            // directory that contains the destination
  std::string destination;  // relative to the base
};

core::Status deliver(const Fetched& what, const FetchOrder& order);

}  // namespace agent::client
