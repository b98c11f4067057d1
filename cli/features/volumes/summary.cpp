// SPDX-License-Identifier: MPL-2.0
#include "cli/features/volumes/summary.h"

#include <format>

#include "cli/common/parallel_reads.h"
#include "core/base/limits/volume_copies.h"
#include "core/features/volumes/model/spare_copies.h"
#include "core/health/spare_copy.h"

namespace cli {

void describe_copies(const Call& call, std::span<const HostVolumeStub> volumes, std::span<VolumeData> data) {
  std::vector<ReadRequest> requests;
  for (const auto& volume : volumes)
    requests.push_back({"/v1/volume/host/" + path_id(volume.id) + "/copies", {{"namespace", volume.ns}}});
  const auto lists = read_all<std::vector<core::model::VolumeCopy>>(call.api, requests);
  const auto now = call.context.now();
  for (std::size_t i = 0; i < lists.size(); ++i) {
    if (!lists[i].ok()) continue;
    auto& out = data[i];
    for (const auto& copy : *lists[i]) {
      if (copy.kind != core::model::CopyKind::live) continue;
      out.node_name = copy.place;
      if (copy.bytes > 0) out.bytes = copy.bytes;
    }
    const auto spare = core::model::spare_copies(*lists[i], core::NodeId{volumes[i].node_id});
    out.other_copy = out.other_copy_in_full = "none";
    if (spare.empty()) continue;
    const auto& best = spare.front();
    out.other_copy = std::string(core::to_word(best.kind)) + (best.node.empty() ? "" : " on " + best.place) +
                     (best.time.at.set() ? ", " + relative_time(best.time.at, now) : "") +
                     (best.doubt.empty() && !best.replaced ? "" : " (in doubt)");
    out.other_copy_in_full = core::health::SpareCopy{best.name, best.time, "", best.doubt}.text(now);
  }
}

std::string trash_advice(const std::string& ns, const std::string& name) {
  return std::format(
      "The trash keeps the data for {} days. '{}' brings it back, and '{}' frees its space now",
      core::limits::kTrashKept / std::chrono::hours(24), core::model::volume_command("undelete", ns, name),
      core::model::volume_command("trash -empty", ns, name));
}

// Other plugins delete the data themselves, and a registered directory stays where it is.
void say_trash_advice(const Call& call, const HostVolumeStub& volume) {
  if (call.on_terminal() && volume.plugin_id == "mkdir" && !volume.lost)
    call.say(trash_advice(volume.ns, volume.id) + ".");
}

}  // namespace cli
