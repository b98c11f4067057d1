// SPDX-License-Identifier: MPL-2.0
#include "cli/features/git/stages/stages.h"

#include <cstdio>
#include <cstdlib>

#include "cli/commands.h"

namespace cli::git {
namespace {

constexpr std::pair<std::string_view, StageResult (*)(Call&, const core::git::Order&)> kStages[] = {
    {"poll", poll_stage},
    {"fetch", fetch_stage},
    {"plan", plan_stage},
    {"build", build_stage},
    {"deploy", deploy_stage}};

core::Result<int> run_stage(Call& call) {
  const auto* const stage =
      std::ranges::find(kStages, call.word(0), [](const auto& one) { return one.first; });
  const auto order = core::git::decode_order(call.word(1));
  if (stage == std::end(kStages) || !order.ok()) return call.misused("only the driver git runs this command");
  ::unsetenv("NOMAD_TOKEN");  // the API client has it; git and the project's files must not
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  TRY(const auto outcome, stage->second(call, *order));
  return core::git::exit_code_of(outcome);
}

}  // namespace

Commands stage_commands() {
  return {{{"git stage", "Is run by nodes, as a step of a build", {"stage", "order"}, {}}, run_stage}};
}

}  // namespace cli::git
