// SPDX-License-Identifier: MPL-2.0
// The view `procedures`. Servers of release 0.4 refuse a snapshot with a view that they do not know, so it
// exists only from kLevel5 on.
#pragma once

#include "store/sqlite.h"

namespace store::state {

core::Status add_procedures_view(Connection& db);

}  // namespace store::state
