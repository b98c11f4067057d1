// SPDX-License-Identifier: MPL-2.0
// The feature level that is in force in a cluster, and the levels of its nodes.
//
// The leader raises the cluster's level once every server has announced it. The level is part of the state,
// so all servers change their behaviour at the same entry, and a replay of the log does so too.
#pragma once

#include "core/base/feature_level.h"
#include "core/model/record.h"

namespace core::model {

class StateView;
struct Node;

inline const RecordKey kLevelRecord{RecordKind::cluster, "feature_level"};
// The node attributes by which a client announces its release and level.
inline constexpr const char* kReleaseAttribute = "nomad.release";
inline constexpr const char* kLevelAttribute = "nomad.feature_level";

Record level_record(FeatureLevel level);
// `record` is the one of kLevelRecord. Null means kLevel2: earlier levels are not stored.
FeatureLevel stored_level(const RecordPtr& record);
FeatureLevel cluster_level(const StateView& view);
FeatureLevel node_level(const Node& node);
// Refuses the client of a node that is too old. Such a node stays in old data until a newer client registers.
Status check_release(const Node& node);

// Empty for a node that was last seen with release 0.1 or 0.2.
std::string node_release(const Node& node);

// The contents of kLevelRecord.
struct StoredLevel {
  FeatureLevel level = kLevel2;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FeatureLevel", &StoredLevel::level);
  }
};

}  // namespace core::model
