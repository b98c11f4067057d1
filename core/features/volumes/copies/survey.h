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
  const model::MadeVolume* volume = nullptr;  // null: the state does not have it
  std::vector<FoundCopy> copies = {};
  const model::VolumeMark* own = nullptr;  // what its node has in its place, if that is not the volume
  std::vector<FoundCopy> rivals = {};  // they may have writes that the volume lacks, and that nobody gave up
  std::optional<FoundCopy> heir = {};  // it has all writes, so the servers adopt it by themselves
  std::string heir_entry = {};         // of the trash, if its data is there
  const model::MadeVolume* namesake = nullptr;  // it has taken the name on the node of the heir, which waits
};

// By the key of the volume's record. Only volumes that some report names, or that are held as a fork.
std::map<model::RecordKey, Survey> survey_copies(const model::StateView& view);
// Whether a change of the record may change a survey.
bool concerns_copies(const model::Record& record);

}  // namespace core::server
