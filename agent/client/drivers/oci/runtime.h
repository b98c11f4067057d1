// SPDX-License-Identifier: MPL-2.0
// Finds the programs that containers without an engine need on this machine.
#pragma once

#include <initializer_list>
#include <string>

#include "core/base/result.h"

namespace agent::client::oci {

inline constexpr const char* kSeccompProfile = "/usr/share/containers/seccomp.json";

struct Runtime {
  std::string program;        // its path
  std::string name, version;  // "crun", "1.8.1"
};

// Errc::unsupported names the package that is missing. Blocks for a moment.
core::Result<Runtime> find_runtime();
// The static program for `init = true`.
core::Result<std::string> find_init();
// The first of these in PATH or the system's directories; empty if there is none.
std::string find_program(std::initializer_list<const char*> names);

}  // namespace agent::client::oci
