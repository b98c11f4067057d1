// SPDX-License-Identifier: MPL-2.0
// The nomad binary: the command line client, the agent, and the small supervisor process beside each task.
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <string>
#include <vector>

#include "agent/run.h"
#include "cli/autocomplete.h"
#include "cli/command.h"
#include "cli/complete.h"
#include "cli/secret_arguments.h"
#include "cli/terminal.h"

namespace {

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

core::WallTime wall_clock() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(now).count()};
}

// -autocomplete-install and -autocomplete-uninstall.
int teach_shells(cli::Ui& ui, bool install) {
  char program[4096];
  const auto size = ::readlink("/proc/self/exe", program, sizeof program);
  const std::string path(program, static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  const auto done = install ? cli::install_completion(environment("HOME"), path)
                            : cli::remove_completion(environment("HOME"), path);
  if (!done.ok()) return ui.err("Error: " + done.error().detail), 1;
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  // Checked first, so that supervisor processes stay small.
  if (argc > 1 && std::string_view(argv[1]) == "executor") return agent::run_executor(argc, argv);
  if (argc == 2 && std::string_view(argv[1]) == "artifacts") return agent::run_artifacts();
  if (argc == 2 && std::string_view(argv[1]) == "images") return agent::run_images();
  if (argc == 3 && std::string_view(argv[1]) == "repack") return agent::run_repack(argv[2]);
  if (argc == 2 && std::string_view(argv[1]) == "compute") return agent::run_compute();
  ::signal(SIGPIPE, SIG_IGN);  // failed writes return an error, which can be reported
  cli::Terminal terminal(stdin, stdout, stderr);
  const cli::Context context{.ui = terminal,
                             .env = environment,
                             .now = wall_clock,
                             .columns = terminal.columns(),
                             .errors_on_terminal = terminal.errors_on_terminal()};
  if (const auto whole = environment("COMP_LINE"); !whole.empty()) {
    const auto line = cli::before_cursor(whole, environment("COMP_POINT"));
    for (const auto& candidate : cli::complete(context, line))
      terminal.out(argc > 2 ? cli::for_bash(candidate, line, argv[2]) : candidate);
    return 0;
  }
  const std::string_view first = argc == 2 ? argv[1] : "";
  if (first == "-autocomplete-install" || first == "-autocomplete-uninstall")
    return teach_shells(terminal, first == "-autocomplete-install");
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (argc > 1 && arguments[0] == "agent") agent::prepare_process(argc, argv);
  cli::hide_secret_arguments(argc, argv);
  return terminal.end(cli::dispatch(context, arguments));
}
