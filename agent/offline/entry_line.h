// SPDX-License-Identifier: MPL-2.0
// An entry of the servers' log as a line of JSON, without secrets, as `nomad operator log` prints it.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "core/base/result.h"
#include "core/raft/types.h"

namespace agent {

using EntryTypes = std::set<std::string, std::less<>>;

// Is there an entry of that type: the name of an event, "Noop" or "Configuration"?
bool is_entry_type(std::string_view name);
// Index, Term, Time, Type, Digest and Event. Empty if the type is not in `wanted`; an empty `wanted` has all.
core::Result<std::string> entry_line(const core::raft::Entry& entry, const EntryTypes& wanted);

}  // namespace agent
