// SPDX-License-Identifier: MPL-2.0
// Warnings about settings without effect, one sentence each, shown when the agent starts.
#pragma once

#include "agent/config/file.h"

namespace agent::config {

// As load() of file.h. Also adds the notes on each source.
core::Result<Config> load(const Flags& flags, Texts& notes);

}  // namespace agent::config
