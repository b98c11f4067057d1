// SPDX-License-Identifier: MPL-2.0
// A project that runs on copies of another's volumes: `compose up -data-from`.
#pragma once

#include <string>
#include <vector>

#include "core/model/job/job.h"

namespace core::compose {

// The project whose data this one began with; empty if none.
std::string copied_project(const model::Job& job);

// Errc::rejected if the job would write to a volume, or to a path of a node, that the original mounts.
// Otherwise has its nodes refuse the paths that lead there through links.
Status prevent_shared_writes(const model::Job& original, model::Job& job);
// For an original that is down, whose folders are still there: the paths that the copy has protected before.
void keep_protected_paths(const model::Job& registered, model::Job& job);

// Notes `source` in the job, and removes what belongs to that project alone: backups, and the routes for its
// domains. Returns a sentence for each removal. `original` is its job, and `registered` the present version
// of this one; either may be null. Fails as prevent_shared_writes() does.
Result<std::vector<std::string>> make_copy_of(const std::string& source, const model::Job* original,
                                              const model::Job* registered, model::Job& job);

// The name that the copy of a volume has in `project`; empty if the volume is not named after `source`.
std::string name_of_copy(const std::string& volume, const std::string& source, const std::string& project);

}  // namespace core::compose
