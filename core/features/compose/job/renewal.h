// SPDX-License-Identifier: MPL-2.0
// `up -V` stops services, moves their anonymous volumes to the trash, and starts them again. The version that
// stops a group lists its volumes, so that the next `up` knows how far an interrupted command has come.
#pragma once

#include <set>

#include "core/model/job/job.h"

namespace core::compose {

// A key of a group's meta that lists the ids of the volumes being renewed. It is removed when the group
// starts.
inline constexpr const char* kRenewingMeta = "compose_renewing";
void mark_renewing(model::TaskGroup& group, const std::set<std::string>& volumes);

struct Renewal {
  // The services that the interrupted command has left stopped: those that are selected now, and the rest.
  std::set<std::string> services = {}, others = {};
  // True if the renewal has deleted a volume already. It must then be completed, since no service may start
  // with a mix of old and new volumes. Otherwise it is rolled back, and all data stays.
  bool begun = false;
  std::set<std::string> to_delete = {};
};
// Finds what an interrupted `up -V` has left undone. `volumes` has the ids of all existing volumes.
Renewal interrupted_renewal(const model::Job& registered, const std::set<std::string>& selected,
                            const std::set<std::string>& volumes);

}  // namespace core::compose
