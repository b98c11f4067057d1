// SPDX-License-Identifier: MPL-2.0
// /v1/client/allocation/ID/snapshot: the data of a finished allocation. Only the node that runs its
// replacement may read it.
#pragma once

#include "agent/http/own_node.h"

namespace agent::http {

// Answers with the list of files; with `path` and `offset`, with a piece of that file.
void client_snapshot(const Call& call, OwnNode& own, const core::model::AllocPtr& alloc);
// Answers 404 if the request has this node's token for an allocation that is no longer here. Passed on, it
// would be refused for its token, and the asking node would keep trying.
bool refuse_collected_data(const Call& call);

}  // namespace agent::http
