// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/model/removal.h"

#include "core/model/stored_record.h"

namespace core::model {

RecordKey removal_key(std::string_view id) {
  return {RecordKind::cluster, std::string(kRemovalRecords) + std::string(id)};
}

Record to_record(const Removal& removal) {
  return {.kind = RecordKind::cluster,
          .name = removal_key(removal.machine.id()).name,
          .doc = {to_json(removal)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<Removal> find_removal(const StateView& view, std::string_view id) {
  const auto record = view.record(removal_key(id));
  if (!record) return std::nullopt;
  auto removal = decode_record<Removal>(*record);
  return removal.ok() ? std::optional(std::move(*removal)) : std::nullopt;
}

std::vector<Removal> removals_of(const StateView& view) {
  std::vector<Removal> out;
  view.each_record_in(Removal::kPlace, [&](const RecordPtr& record) {
    if (auto removal = decode_record<Removal>(*record); removal.ok()) out.push_back(std::move(*removal));
  });
  return out;
}

}  // namespace core::model
