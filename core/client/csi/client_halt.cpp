// SPDX-License-Identifier: MPL-2.0
// Stops many allocations at once. Storage plugins stop last, because they unmount the volumes of the others.
#include "core/client/client.h"
#include "core/client/csi/mounts.h"

namespace core::client {

// For a machine that has lost its place in the cluster. The directories stay, with their data.
void Client::follow_halt(Now now, Output& out) {
  if (!std::exchange(halting_, false)) return;
  for (auto& [id, runner] : allocs_) {
    if (runner.done() || runner.stopping()) continue;
    runner.stop(now, out.save.then);
    touch(id);
  }
}

// A plugin waits for the users of volumes that are stopping, and for those whose update is being fetched. It
// does not wait for users that go on running, as when only the plugin is updated, nor beyond its own lease.
void Client::stop_plugins(Now now, Output& out) {
  if (ending_plugins_.empty()) return;
  bool needed = false;
  for (auto& [id, runner] : allocs_) {
    const auto& alloc = *runner.alloc();
    if (!csi::asks_for_volumes(alloc) || csi::is_storage_plugin(alloc)) continue;
    if (runner.ending() || runner.done())
      needed |= lingers(runner, now, out);
    else
      needed |= !assignments_.confirmed(id);
  }
  std::erase_if(ending_plugins_, [&](const AllocId& id) {
    auto* plugin = find(id);
    if (plugin == nullptr || !plugin->stop_deferred()) return true;
    if (needed && !leaving_ && !leased_.contains(id)) return false;
    plugin->release_stop(now, out.save.then);
    touch(id);
    return true;
  });
  look_at_touched(now, out);
}

}  // namespace core::client
