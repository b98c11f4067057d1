// SPDX-License-Identifier: MPL-2.0
// The manual page nomad(1), generated from the declarations of the commands.
#pragma once

#include <string>

#include "cli/spec.h"

namespace cli::help {

// The text of agent/package/nomad.1, in mdoc. The installation replaces @DOC@.
std::string man_page(const Commands& commands);

}  // namespace cli::help
