// SPDX-License-Identifier: MPL-2.0
// Whether a task's reservation fits its use, and what would.
//
// A task is too small as soon as it has had an OOM kill. Otherwise it is judged only once it has been
// measured for long enough: a few minutes to be too small, an hour or ten runs to be too large. The suggested
// size has headroom, and is itself neither too small nor too large for the same use.
#pragma once

#include "core/usage/report.h"

namespace core::usage {

// Empty: it fits, or too little is known.
std::optional<Advice> advise(const Fit& fit);

}  // namespace core::usage
