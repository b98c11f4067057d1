// SPDX-License-Identifier: MPL-2.0
// Files of NAME=value lines: `.env`, `env_file` and `label_file`.
#pragma once

#include "core/features/compose/read/interpolate.h"

namespace core::compose {

struct EnvFile {
  std::string_view text;
  std::string name;  // for messages
  Source source = Source::dot_env;
  bool raw = false;                     // `format: raw`: quotes and dollar signs are ordinary characters
  const Variables* fallback = nullptr;  // for references that nothing else resolves
};

// Whether a line of such a file can set a variable of this name.
bool is_env_name(std::string_view name);
// The line that parse_env_file() reads as exactly this variable, without its line feed.
std::string env_line(std::string_view name, std::string_view value);

// Adds the file's variables to `out`. A value may refer to variables of `outer` and of `out`; `outer` takes
// precedence. A name without a value takes its value from `outer`, if it is set there.
Status parse_env_file(const EnvFile& file, const Lookup& outer, Variables& out, Reading& reading);

}  // namespace core::compose
