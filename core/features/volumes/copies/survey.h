// SPDX-License-Identifier: MPL-2.0
// Compares the volumes of the state with the copies that nodes have reported.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/model/copies.h"

namespace core::server {

// All pointers lead into the view.
struct FoundCopy {
  const model::NodeCopies* report = nullptr;
  const model::VolumeMark* mark = nullptr;
};

struct Survey {
  const model::DynamicHostVolume* volume = nullptr;  // null: the state does not have it
  std::vector<FoundCopy> copies = {};
  const model::VolumeMark* own = nullptr;  // the faulty copy that the volume's own node reports, if any
  std::vector<FoundCopy> rivals = {};      // copies that may have writes which the volume lacks
  std::optional<FoundCopy> heir = {};      // the copy with all writes, which the leader adopts automatically
  std::string heir_entry = {};             // the trash entry with the heir's data, if it is in the trash
  // Another volume with the same name on the heir's node. It blocks the adoption.
  const model::DynamicHostVolume* namesake = nullptr;
};

// By the key of the volume's record. Only volumes that some report names, or that are held as a fork.
std::map<model::RecordKey, Survey> survey_copies(const model::StateView& view);
// Whether a change of the record may change a survey.
bool concerns_copies(const model::Record& record);

}  // namespace core::server
