// SPDX-License-Identifier: MPL-2.0
// The state in a server's database or snapshot as one JSON object, written piece by piece.
#pragma once

#include <functional>
#include <string_view>

#include "core/base/result.h"
#include "store/sqlite.h"

namespace agent {

using Out = std::function<void(std::string_view)>;
// A filter leaves out the objects that it does not select, and those that lack a member that it names.
core::Status write_state(store::Connection& db, const Out& out, std::string_view filter = {});

}  // namespace agent
