// SPDX-License-Identifier: MPL-2.0
// The `audit` block. Config keeps it as JSON, since Nomad Enterprise has other keys there, which are
// accepted.
#pragma once

#include "agent/config/config.h"

namespace agent::config {

struct Audit {
  std::string file;  // empty: no audit log
  Texts unused;      // the other keys, as "audit.sink"
};
// Errc::invalid if `file` is no text.
core::Result<Audit> audit_of(const Config& config);

}  // namespace agent::config
