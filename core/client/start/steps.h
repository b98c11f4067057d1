// SPDX-License-Identifier: MPL-2.0
// The steps of a task's start, in their order. The agent, the prefetch and the simulator all follow it.
#pragma once

#include <optional>

#include "core/client/hooks/io.h"

namespace core::client {

enum class StartStep {
  secrets_dir,   // is closed to other users before a secret is written
  task_api,      // its socket
  tokens,        // identities, Vault and Consul
  secrets,       // `secret` blocks, which need the tokens
  artifacts,     // may name tokens and secrets
  proxy,         // Envoy's configuration
  templates,     // their sources may be artifacts
  csi_plugin,    // the directories of a task that is a plugin
  closed_ports,  // while a dump is not loaded
  standby,       // waits while a volume moves into the Btrfs pool
  backups,       // waits for the last pass over a volume
  seeds,         // writes attachments into volumes
  permission,    // Client::may_launch(): after all that may take long
  driver         // gets the image, which may name any variable, and launches the task
};
inline constexpr StartStep kFirstStartStep = StartStep::secrets_dir;

// REQUIRES: `done` is not the last step.
constexpr StartStep following(StartStep done) { return static_cast<StartStep>(static_cast<int>(done) + 1); }

// Set for the steps that TaskHooks carries out.
constexpr std::optional<hooks::Stage> hook_stage(StartStep which) {
  if (which == StartStep::tokens) return hooks::Stage::tokens;
  if (which == StartStep::secrets) return hooks::Stage::secrets;
  if (which == StartStep::templates) return hooks::Stage::templates;
  return std::nullopt;
}

}  // namespace core::client
