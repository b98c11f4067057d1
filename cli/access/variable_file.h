// SPDX-License-Identifier: MPL-2.0
// Parses variables written by users: HCL (spec.nv.hcl) or the API's JSON.
#pragma once

#include <string>

#include "core/model/access/variable.h"

namespace cli {

// `format`: "hcl" or "json". `name` identifies the text in error messages.
core::Result<core::model::OpenVariable> parse_variable(std::string_view text, const std::string& format,
                                                       const std::string& name);
// Reads one from a file, or from standard input for "-". `format`: that of a name without a known ending; "":
// such a file is refused.
core::Result<core::model::OpenVariable> read_variable(const std::string& path, std::string format);
// Without the slashes and spaces around it.
std::string trimmed_path(std::string path);
std::string variable_as_hcl(const core::model::OpenVariable& variable);

}  // namespace cli
