// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/server_conditions.h"

#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {

ServerConditions server_conditions(const StateView& view) {
  const auto record = view.record(kServerConditionsRecord);
  if (!record) return {};
  auto stored = decode_record<ServerConditions>(*record);
  return stored.ok() ? std::move(*stored) : ServerConditions{};
}

bool has_wrong_clock(const StateView& view, const std::string& server) {
  return find_condition(server_conditions(view).servers[server].conditions, ConditionKind::clock_wrong) !=
         nullptr;
}

Record server_conditions_record(const ServerConditions& conditions) {
  return {.kind = kServerConditionsRecord.kind,
          .name = kServerConditionsRecord.name,
          .doc = {to_json(conditions)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::model
