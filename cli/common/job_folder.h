// SPDX-License-Identifier: MPL-2.0
// Gives the functions in a job file access to this machine: files next to the job file, the time, random
// numbers, and RSA.
#pragma once

#include <string>

#include "core/hcl/evaluate.h"

namespace cli {

// Relative paths are looked up in the job file's folder first, then in the working directory. `rng` must
// outlive the result.
core::hcl::Outside lend(const std::string& job_file, core::Rng& rng);

}  // namespace cli
