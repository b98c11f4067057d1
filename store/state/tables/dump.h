// SPDX-License-Identifier: MPL-2.0
// A digest over the whole content of a state database, to compare the states of two servers. Rows are read in
// the order of their keys and without rowids, so that equal states have equal digests whatever their history.
#pragma once

#include "core/base/digests/digest.h"
#include "store/sqlite.h"

namespace store::state {

// Reads every table. Call it inside a transaction to get one consistent state.
core::Result<core::Digest> digest_of(Connection& db);

}  // namespace store::state
