// SPDX-License-Identifier: MPL-2.0
// Help texts, generated from the declarations of the commands.
#pragma once

#include <string>
#include <string_view>

#include "cli/spec.h"

namespace cli::help {

// "<job> [<task>]".
std::string arguments(const Spec& spec);
// "-address=<url>".
std::string typed(const Flag& flag);
// Paragraphs, separated by empty lines, each wrapped to the width of the help and indented.
std::string paragraphs(std::string_view text, std::size_t indent);
// The complete help of a command, as -help prints it, under the name that the user typed.
std::string text(const Spec& spec, std::string_view spelling);
// "For additional help try 'nomad job run -help'".
std::string pointer(std::string_view spelling);
// "This command takes one argument: <job>".
std::string words_wanted(const Spec& spec);
// The first words of all commands: in the sections that they declare, or in Nomad's two.
std::string overview(const Commands& commands, bool by_purpose);
// The commands of a group, as for "nomad job".
std::string group(const Commands& commands, std::string_view word);
// The text of docs/reference/commands.md.
std::string page(const Commands& commands);

}  // namespace cli::help
