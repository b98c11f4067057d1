// SPDX-License-Identifier: MPL-2.0
// Formats the difference between two versions of a job, as `job plan` shows it. On each level, names are
// aligned after the longest marker ("+/- "), and values after the longest name.
#pragma once

#include "cli/text/colour.h"
#include "core/api/diff.h"

namespace cli {

// Added and deleted groups and tasks take one line each, unless `whole`. Names and values may hold any
// characters; each stays on its line.
ColouredText diff_text(const core::model::JobDiff& diff, bool whole);
// The same for a diff in the API's form.
core::Result<ColouredText> diff_text(core::json::Value diff, bool whole);

}  // namespace cli
