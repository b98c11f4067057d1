// SPDX-License-Identifier: MPL-2.0
// Finds the command that the arguments name and runs it; prints help, or the most similar command if there is
// none of that name.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/spec.h"
#include "cli/text/output.h"

namespace cli {

// A command's access to the environment; tests provide their own.
struct Context {
  Ui& ui;
  std::function<std::string(const char*)> env;  // "" when unset
  std::function<core::WallTime()> now;
  // The width of the terminal, or 0 if the output goes to a pipe or file. In a pipe, the command names of
  // v0.1.2 print the columns of v0.1.2, because scripts depend on them; on a terminal they print the new
  // ones.
  std::size_t columns = 0;
  // A script may capture stderr while stdout is a terminal, and the other way round.
  bool errors_on_terminal = false;
};

// All commands, sorted by name.
const Commands& commands();
// A name under which a command can be called.
struct Spelling {
  std::string_view name;
  const Command* command = nullptr;
  bool old = false;  // a command name of v0.1.2
};
const std::vector<Spelling>& spellings();

// Runs the command in `arguments` (without the program's name); returns the exit code.
int dispatch(const Context& context, const std::vector<std::string>& arguments);

// Asks `question` and returns nothing if the user confirms; else the exit code. Prints `cancelled` if the
// answer is no.
std::optional<int> unless_confirmed(const Context& context, std::string_view question,
                                    std::string_view cancelled);

}  // namespace cli
