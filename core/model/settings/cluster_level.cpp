// SPDX-License-Identifier: MPL-2.0
#include "core/model/settings/cluster_level.h"

#include "core/base/text/integer.h"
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
  const auto attribute = [&](const char* name) { return node.attributes.find(name).value_or(""); };
  return announced_level(attribute(kLevelAttribute), attribute("nomad.version"));
}

FeatureLevel announced_level(std::string_view level, std::string_view version) {
  if (const auto number = parse_integer<std::uint64_t>(level)) return {*number};
  // Release 0.1 gave its version as 0.1.2, release 0.2 as 1.10.0.
  return version == "0.1.2" ? kLevel1 : kLevel2;
}

std::string announced_release(std::string_view release, std::string_view version) {
  return release.empty() ? release_of(announced_level("", version)) : std::string(release);
}

std::string node_release(const Node& node) {
  return announced_release(node.attributes.find(kReleaseAttribute).value_or(""),
                           node.attributes.find("nomad.version").value_or(""));
}

}  // namespace core::model
