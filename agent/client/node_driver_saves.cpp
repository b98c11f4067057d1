// SPDX-License-Identifier: MPL-2.0
// What follows a save of the client's state, and what the client does about a full disk.
#include <utility>

#include "agent/client/alloc_dir/alloc_dir.h"
#include "agent/client/fingerprint/fingerprint.h"
#include "agent/client/logs/kept_logs.h"
#include "agent/client/node_driver.h"
#include "core/client/unsaved.h"

namespace agent::client {

namespace cc = core::client;

SaveQueue::Outlets NodeDriver::save_outlets() {
  const auto overtake = [this](SaveQueue::Actions& waiting) -> std::function<void()> {
    return [this, first = cc::overtake_save(waiting, client_)] {
      carry_out(first.actions);
      for (const auto& answer : first.answers) tell(answer);
    };
  };
  return {.carry_out = [this](SaveQueue::Actions actions) { carry_out(std::move(actions)); },
          .overtake = overtake,
          .on_disk_full = [this](bool full) { on_disk_full(full); },
          .on_failed = options_.on_failed};
}

void NodeDriver::carry_out(SaveQueue::Actions actions) {
  for (auto& action : actions) std::visit([this](auto& a) { on(a); }, action);
}

// A node offers the space that was free when its agent started. If the disk was nearly full then, the node
// would get no work for as long as the agent runs.
void NodeDriver::on(cc::MeasureDisk&) {
  if (options_.kept_logs && !options_.kept_logs->view()->after().empty())
    log_keeper_.submit(
        [kept = options_.kept_logs, now = loop_.wall()]() -> core::Result<KeptLogs::View> {
          return kept->change([&](LogArchive& archive) { archive.trim(now); });
        },
        [kept = options_.kept_logs](core::Result<KeptLogs::View> view) {
          if (view.ok()) kept->show(std::move(*view));
        });
  auto measured = measure_disk(options_.alloc_root);
  tell(measured.ok() ? *measured : cc::DiskMeasured{});
  change_node([this](core::model::Node& node) {
    FingerprintOptions where;
    where.alloc_dir = options_.alloc_root;
    Fingerprint found;
    fingerprint_storage(where, found);
    if (!node.attributes.find("unique.storage.bytesfree") ||
        found.resources.disk_mb <= 2 * node.resources.disk_mb)
      return false;
    node.resources.disk_mb = found.resources.disk_mb;
    found.attributes.merge(node.attributes.to_map());
    node.attributes = core::model::StringMap(found.attributes);
    return true;
  });
}

void NodeDriver::on_disk_full(bool full) {
  if (full)
    LOG(log_, error, "the disk is full: the client uses its reserve, and stops and collects allocations",
        {"state_dir", options_.state_dir});
  else
    LOG(log_, info, "the disk has room again", {"state_dir", options_.state_dir});
  tell(cc::DiskChanged{full});
  change_node([&](core::model::Node& node) {
    constexpr const char* kFull = "unique.storage.full";
    auto attributes = node.attributes.to_map();
    if (full)
      attributes[kFull] = "true";
    else
      attributes.erase(kFull);
    node.attributes = core::model::StringMap(attributes);
    return true;
  });
}

}  // namespace agent::client
