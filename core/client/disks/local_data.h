// SPDX-License-Identifier: MPL-2.0
// Which allocation of this node has the data of an ephemeral disk. On one node the data is moved from
// directory to directory, and the servers do not know of every move: a restore makes them forget some.
#pragma once

#include <optional>
#include <vector>

#include "core/base/result.h"
#include "core/model/alloc/alloc.h"
#include "core/model/node/node.h"

namespace core::client {

class Client;

bool has_sticky_disk(const model::Allocation& alloc);
// Whether a restore has dropped it (client_restore.cpp).
bool is_stray(const model::Allocation& alloc);
// A stray that has not handed its disk on.
bool is_stray_with_data(const model::Allocation& alloc);

// AllocSetup::Prepare::previous_is_here. A predecessor that never began may have been stopped before it had
// copied the data from another node. Then the servers know where that is.
bool predecessor_has_data(const Client& client, const model::Allocation& alloc);
// Whether, after this result of a copy, `alloc` takes what its predecessor's directory has, if anything.
bool falls_back_on_predecessor(const Client& client, const model::Allocation& alloc, const Status& copied);

// Fails while the node does not offer a host volume of the allocation. The servers place it as soon as they
// have asked for the volume to be created, or have switched it to this node.
Status check_host_volumes(const model::Allocation& alloc, const model::Node& node);
// AllocSetup::Prepare::lacks_volumes. One that an earlier agent has begun does not wait.
bool lacks_host_volumes(const Client& client, const model::Allocation& alloc, const model::Node& node);

struct LocalAlloc {
  model::AllocPtr alloc;
  bool done = false;  // all its tasks are dead
  model::TaskStates tasks;
};
// Another node asks for the data of `source`. It gets that of the first of these allocations whose directory
// is not empty. Unset while one of them has not ended. `here` has this node's allocations of the job.
std::optional<std::vector<AllocId>> holders_of_data(const model::Allocation& source,
                                                    const std::vector<LocalAlloc>& here);

}  // namespace core::client
