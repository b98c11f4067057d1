// SPDX-License-Identifier: MPL-2.0
// The locks that dpkg, apt and rpm hold while they change the system. All of this blocks.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "net/uv/pipe.h"

namespace agent::maintenance {

// Takes no lock. `root` stands before the paths of the lock files.
bool package_manager_runs(const std::string& root = "");
// No package manager can start while the result lives. Errc::busy: one runs.
core::Result<std::vector<net::uv::Descriptor>> lock_packages(const std::string& root = "");

}  // namespace agent::maintenance
