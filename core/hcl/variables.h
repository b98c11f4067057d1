// SPDX-License-Identifier: MPL-2.0
// Reads `variable`, `variables` and `locals` blocks, and the values given from outside the file. If a
// variable is given several times, the last of these counts: default, environment, variable files in order,
// flags.
#pragma once

#include <deque>

#include "core/hcl/reader.h"

namespace core::hcl {

struct NamedValue {
  std::string name;
  std::string value;
};

struct Inputs {
  std::vector<NamedValue> environment;  // NOMAD_VAR_<name>, by <name>; unknown names are ignored
  std::vector<Source> files;            // unknown names are ignored
  std::vector<NamedValue> flags;        // -var; an unknown name is an error ...
  bool strict = true;                   // ... unless this is off
};

// Reads the blocks of `file`, and defines the variables in its evaluator. The texts of `inputs` are stored in
// `sources`. REQUIRES: `sources` outlives the diagnostics.
void read_variables(BodyReader& file, const Inputs& inputs, std::deque<Source>& sources,
                    Diagnostics& diagnostics);

}  // namespace core::hcl
