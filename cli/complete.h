// SPDX-License-Identifier: MPL-2.0
// Completion of command lines. Shells use `complete -C nomad nomad`: they start the program with the current
// line in COMP_LINE, and it prints one candidate per line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/command.h"

namespace cli {

// Returns the candidates for the last word of the line: command names, flags, blocks of job files, or the
// names of jobs, nodes and contexts. Empty: the shell offers files.
//
// Jobs and nodes come from the agent that the command would use. If that request fails or is slow, there are
// no candidates and no message.
std::vector<std::string> complete(const Context& context, std::string_view line);

// The part of the line before the cursor; `point` is COMP_POINT, which may be empty.
std::string_view before_cursor(std::string_view line, std::string_view point);
// Bash splits words at "=" and ":", and replaces only the last piece. Removes the other pieces from a
// candidate. `piece` is the last one as bash passes it, in the program's second argument.
std::string_view for_bash(std::string_view candidate, std::string_view line, std::string_view piece);

}  // namespace cli
