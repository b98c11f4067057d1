// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/cluster_level.h"

#include "core/base/text/integer.h"
#include "core/base/too_old.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {

Record level_record(FeatureLevel level) {
  return {.kind = kLevelRecord.kind,
          .name = kLevelRecord.name,
          .doc = {to_json(StoredLevel{level})},
          .create_index = {},
          .modify_index = {}};
}

FeatureLevel stored_level(const RecordPtr& record) {
  if (!record) return kLevel2;
  // The record exists only from kLevel3 on.
  const auto stored = decode_record<StoredLevel>(*record);
  return stored.ok() ? stored->level : kLevel3;
}

FeatureLevel cluster_level(const StateView& view) { return stored_level(view.record(kLevelRecord)); }

FeatureLevel node_level(const Node& node) {
  const auto announced = node.attributes.find(kLevelAttribute).value_or("");
  return {parse_integer<std::uint64_t>(announced).value_or(kLevel2.value)};
}

Status check_release(const Node& node) {
  const auto level = node_level(node);
  return level >= kOldestLevel ? ok_status() : check_not_too_old("client " + node.name, level);
}

std::string node_release(const Node& node) {
  return std::string(node.attributes.find(kReleaseAttribute).value_or(""));
}

}  // namespace core::model
