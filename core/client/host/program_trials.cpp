// SPDX-License-Identifier: MPL-2.0
#include "core/client/host/program_trials.h"

#include <format>

#include "core/client/feature_table.h"

namespace core::client {

Status ProgramTrial::judge(int exit_code, std::string_view output) const {
  if (exit_code == 0 && (accepts == nullptr || accepts(output))) return Unit{};
  const auto said = output.substr(0, output.find('\n'));
  return Error{Errc::unsupported, std::format("{}, but {} {}", need, command.front(),
                                              said.empty() ? std::format("ends with code {}", exit_code)
                                                           : std::format("says: {}", said))};
}

std::vector<ProgramTrial> program_trials(bool as_root) {
  std::vector<ProgramTrial> out{{{"git", "--version"}, "Git artifacts need git"}};
  call_hooks(&Feature::client, &FeatureTable::add_program_trials, as_root, out);
  if (!as_root) return out;
  for (const char* runtime : {"crun", "runc"})
    out.push_back({{runtime, "--version"}, "containers need an OCI runtime"});
  return out;
}

}  // namespace core::client
