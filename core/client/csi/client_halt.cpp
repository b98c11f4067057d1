// SPDX-License-Identifier: MPL-2.0
// Stops every allocation of a machine that has lost its place in the cluster. Storage plugins stop last,
// because they unmount the volumes of the others. The directories stay, with their data.
#include "core/client/client.h"
#include "core/client/csi/mounts.h"

namespace core::client {

void Client::follow_halt(Now now, Output& out) {
  if (!halting_) return;
  const auto stop = [&](AllocRunner& runner) {
    if (runner.done() || runner.stopping()) return;
    runner.stop(now, out.save.then);
    touch(runner.alloc()->id);
  };
  bool mounts = false;
  for (auto& [id, runner] : allocs_) {
    if (csi::is_storage_plugin(*runner.alloc())) continue;
    stop(runner);
    mounts |= csi::asks_for_volumes(*runner.alloc()) && lingers(runner, now, out);
  }
  if (mounts) return;
  for (auto& [id, runner] : allocs_) stop(runner);
  halting_ = false;
  idle_since_.clear();
}

}  // namespace core::client
