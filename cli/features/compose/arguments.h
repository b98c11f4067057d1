// SPDX-License-Identifier: MPL-2.0
// Docker Compose takes flags before the command and between its arguments, and has one-letter flags that can
// be joined, as in `-dit` and `-n5`.
#pragma once

#include <string>
#include <vector>

namespace cli::compose {

// Rewrites a command line of `nomad compose` into the form of the other commands: the command, its flags with
// their long names, "--", and its arguments. Any other command line is returned unchanged.
std::vector<std::string> usual_arguments(const std::vector<std::string>& typed);

}  // namespace cli::compose
