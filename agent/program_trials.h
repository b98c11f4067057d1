// SPDX-License-Identifier: MPL-2.0
// Runs the programs of the host that a client relies on, since one that is installed may be too old.
#pragma once

#include <string>
#include <vector>

namespace agent {

// One sentence for each program that is installed and does not do its work. Changes nothing. Blocking.
std::vector<std::string> unusable_programs();

}  // namespace agent
