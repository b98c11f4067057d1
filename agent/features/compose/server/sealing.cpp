// SPDX-License-Identifier: MPL-2.0
// Encrypts the variables of a project's operation, as Secrets does for a single one.
#include "agent/server/feature_table.h"
#include "core/features/compose/server/commands.h"

namespace agent::server {
namespace {

bool has_project_variables(const core::server::Command& command) {
  const auto* begin = command.get_if<core::server::BeginProjectOperation>();
  return begin != nullptr && !begin->variables.empty();
}

// A command that another server has forwarded has no items left.
core::Result<core::server::Command> with_sealed_variables(core::server::Command command,
                                                          const SealItems& seal) {
  for (auto& one : command.get_if<core::server::BeginProjectOperation>()->variables) {
    if (one.items.empty()) continue;
    TRY(one.sealed, seal(one.variable, core::to_json(std::exchange(one.items, {}))));
  }
  return command;
}

}  // namespace

extern const FeatureTable kComposeServerTable{.has_secrets = has_project_variables,
                                              .seal_secrets = with_sealed_variables};

}  // namespace agent::server
