// SPDX-License-Identifier: MPL-2.0
// Makes history entries of what applied entries changed. The result does not depend on how the entries are
// cut into batches, so a running server and a later replay of its log tell the same.
#pragma once

#include <vector>

#include "core/history/wording.h"
#include "core/server/applied.h"

namespace core::history {

// `before`: the state before the batch. REQUIRES: a batch that replaced the state has only that one entry.
HistoryEntries tell(const model::StateView& before, const server::Applied& applied);

}  // namespace core::history
