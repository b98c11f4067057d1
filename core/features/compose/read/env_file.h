// SPDX-License-Identifier: MPL-2.0
// Files of NAME=value lines: `.env`, `env_file` and `label_file`.
#pragma once

#include "core/features/compose/read/interpolate.h"

namespace core::compose {

struct EnvFile {
  std::string_view text;
  std::string name;  // for messages
  Source source = Source::dot_env;
  bool raw = false;  // `format: raw`: quotes and dollar signs are ordinary characters
};

// Adds the file's variables to `out`. A value may use those of `outer`, which win, and those of `out`. A name
// without a value takes the value of `outer`, if there is one.
Status parse_env_file(const EnvFile& file, const Lookup& outer, Variables& out, Reading& reading);

}  // namespace core::compose
