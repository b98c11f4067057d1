// SPDX-License-Identifier: MPL-2.0
// Reads small files that define one object, such as a namespace, a node pool or an ACL policy, in HCL or the
// same as JSON.
#pragma once

#include "core/hcl/reader.h"

namespace core::hcl {

// Calls `read` with the file's body. Attributes and blocks that it does not read are errors. Errors have
// their place, as for job files.
Status read_spec(std::string_view text, std::string_view filename, const BodyReader::Read& read);

}  // namespace core::hcl
