// SPDX-License-Identifier: MPL-2.0
// Replaces `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and `${NAME:?message}`.
#pragma once

#include <functional>

#include "core/features/compose/read/reading.h"

namespace core::compose {

// Returns a null pointer for a variable that is not set.
using Lookup = std::function<const Variable*(std::string_view name)>;
// `variables` must outlive the result.
Lookup lookup_in(const Variables& variables);

// The result's Source is the highest Source of the variables that were substituted.
Result<Variable> interpolate_text(std::string_view text, const Lookup& lookup, const Place& place,
                                  std::string_view path, Reading& reading);
// Interpolates every string below `node`. Keys stay as they are.
Status interpolate(Node& node, const Lookup& lookup, const std::string& path, Reading& reading);
// Adds the variables that the strings below `node` name to `reading.uses`.
void note_variables(const Node& node, Reading& reading);

}  // namespace core::compose
