// SPDX-License-Identifier: MPL-2.0
// What the files of commands (cmd_<topic>.cpp) use of each other.
#pragma once

#include "cli/spec.h"

namespace cli {

// Whose wording the messages about job files follow.
enum class Style { v0_1_2, v1_1_0 };
// Why a command reads a job file.
enum class JobFilePurpose { check, plan, run };

}  // namespace cli
