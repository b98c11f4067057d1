// SPDX-License-Identifier: MPL-2.0
// Formats HCL as `nomad fmt` does: two spaces of indentation for each open bracket, one space between words,
// and aligned "=" and comments in consecutive lines. Tokens, comments and line breaks stay as they are.
#pragma once

#include "core/hcl/diagnostics.h"

namespace core::hcl {

// Errc::invalid, with the place, if the text is not valid HCL.
Result<std::string> laid_out(const Source& source);

}  // namespace core::hcl
