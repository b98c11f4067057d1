// SPDX-License-Identifier: MPL-2.0
// Merges the services that a command names into the job as it is registered.
#pragma once

#include <set>

#include "core/features/compose/job/translate.h"

namespace core::compose {

// Changes the group's meta so that its containers are replaced, including those that have exited.
void mark_recreated(model::TaskGroup& group);
// Changes the group's meta so that its allocations are replaced. The new allocations reuse the same
// containers.
void mark_started(model::TaskGroup& group);
// A service that `down` or `rm` has removed gets new containers, although a node may still have the old ones.
void renew_removed(const model::Job& registered, model::Job& next);
void drop_missing_dependencies(model::Job& job);
// Adds the registered groups that `next` lacks. If there are any, it clears `next.text`, which no longer
// describes the job. Errc::conflict if data would get a second writer.
Status keep_orphans(const model::Job& registered, Translation& next);

struct Update {
  std::set<std::string> services;  // the services to update; all others stay as they are registered
  std::set<std::string> recreated = {};
  bool remove_orphans = true;  // remove the registered services that `next` lacks
};

// `next` has the services of the update, and the registered ones that the files still have. Its text is
// emptied if that no longer describes the job. Errc::conflict: data would get a second writer.
Status merge_update(const model::Job& registered, const Update& update, Translation& next);

}  // namespace core::compose
