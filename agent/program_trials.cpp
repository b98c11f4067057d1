// SPDX-License-Identifier: MPL-2.0
#include "agent/program_trials.h"

#include <unistd.h>

#include "agent/client/networks/program.h"
#include "core/client/host/program_trials.h"

namespace agent {

std::vector<std::string> unusable_programs() {
  constexpr core::Duration kTrialTimeout = std::chrono::seconds(4);
  std::vector<std::string> out;
  for (const auto& trial : core::client::program_trials(::geteuid() == 0)) {
    auto command = trial.command;
    command.front() = client::find_system_program(command.front());
    if (command.front().empty()) continue;
    const auto end = client::run_program(command, {"PATH=" + client::program_path(), "LC_ALL=C"}, trial.input,
                                         {.patience = kTrialTimeout});
    const auto usable = end.ok() ? trial.judge(end->code, end->out) : core::Status(end.error());
    if (!usable.ok()) out.push_back(usable.error().detail);
  }
  return out;
}

}  // namespace agent
