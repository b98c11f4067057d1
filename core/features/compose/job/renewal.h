// SPDX-License-Identifier: MPL-2.0
// `up -V` stops services, moves their anonymous volumes to the trash, and starts them again. The version that
// stops a group lists its volumes, so that the next `up` knows how far an interrupted command has come.
#pragma once

#include <set>

#include "core/model/job/job.h"

namespace core::compose {

// A key of a group's meta, with the ids of the volumes. It goes when the group starts.
inline constexpr const char* kRenewingMeta = "compose_renewing";
void mark_renewing(model::TaskGroup& group, const std::set<std::string>& volumes);

struct Renewal {
  std::set<std::string> services = {}, others = {};  // that it has left stopped: selected ones, and the rest
  // No service may start with some old and some new volumes, so a renewal that has deleted one is finished.
  // Otherwise it is undone, and all data stays.
  bool begun = false;
  std::set<std::string> to_delete = {};
};
// `volumes`: the ids of all that exist.
Renewal interrupted_renewal(const model::Job& registered, const std::set<std::string>& selected,
                            const std::set<std::string>& volumes);

}  // namespace core::compose
