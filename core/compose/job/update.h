// SPDX-License-Identifier: MPL-2.0
// Merges the services that a command names into the job as it is registered.
#pragma once

#include <set>

#include "core/compose/job/translate.h"

namespace core::compose {

// A key of a group's meta. Its value goes up to have the group's containers replaced, also those that have
// ended.
inline constexpr const char* kRecreatedMeta = "compose_recreated";
void mark_recreated(model::TaskGroup& group);
void drop_missing_dependencies(model::Job& job);

struct Update {
  std::set<std::string> services;  // all others stay as they are registered
  std::set<std::string> recreated = {};
  bool remove_orphans = true;  // the registered services that `next` lacks
};

// `next` has the services of the update, and the registered ones that the files still have. Its text is
// emptied if that no longer describes the job. Errc::conflict: data would get a second writer.
Status merge_update(const model::Job& registered, const Update& update, Translation& next);

}  // namespace core::compose
