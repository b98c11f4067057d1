// SPDX-License-Identifier: MPL-2.0
// Reads a password or another secret from the standard input.
#pragma once

#include <string>

#include "cli/text/output.h"

namespace cli {

// One line. A terminal shows the prompt, but not what is typed.
std::string ask_secret(Ui& ui, const std::string& prompt);

}  // namespace cli
