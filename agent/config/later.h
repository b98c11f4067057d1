// SPDX-License-Identifier: MPL-2.0
// Settings that are newer than the Nomad releases whose configuration is read here. They are not treated as
// spelling mistakes: if the agent can do without the setting, there is a warning at the start; if the
// operator relies on it, it is refused.
#pragma once

#include <string_view>

#include "agent/config/values.h"
#include "core/hcl/reader.h"

namespace agent::config {

// Reads these settings in `block` ("" is the top level, "client", "server.default_scheduler_config", ...).
// Harmless ones are added to `notes`, the others are errors of `in`.
void read_later(core::hcl::BodyReader& in, std::string_view block, Texts& notes);

// Reads a setting that no release acts on. If it is given, adds a note with `full_name`.
void read_ignored(core::hcl::BodyReader& in, std::string_view name, std::string_view full_name, Texts& notes);

}  // namespace agent::config
