// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/model/campaign.h"

#include <algorithm>

namespace core::maintenance {

const ProgramFile* Request::file_for(const MachineStatus& machine) const {
  const auto found = std::ranges::find_if(files, [&](const ProgramFile& file) {
    return file.architecture == machine.architecture && file.package == machine.packaged;
  });
  return found == files.end() ? nullptr : &*found;
}

const Current* Campaign::turn_of(const std::string& machine) const {
  const auto found = std::ranges::find(current, machine, &Current::machine);
  return found == current.end() ? nullptr : &*found;
}

std::string Campaign::failure_of(const MachineStatus& machine, Verb verb) const {
  return machine.failed_order == Order::id_of(attempt, verb) ? machine.name + ": " + machine.failure : "";
}

model::Record record_of(const Campaign& campaign) {
  return {.kind = model::RecordKind::cluster,
          .name = Campaign::kPlace.key("").name,
          .doc = {to_json(campaign)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::maintenance
