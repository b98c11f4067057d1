// SPDX-License-Identifier: MPL-2.0
// A released program of others that agents here must get along with: the official nomad, consul, vault.
// Comes from conda-forge, where micromamba can fetch it, and stays in build/others.
#pragma once

#include <string>

namespace integration {

struct OtherProgram {
  std::string path;
  std::string missing;  // why there is none; empty if there is one
};

OtherProgram other_program(const std::string& name, const std::string& version);

}  // namespace integration
