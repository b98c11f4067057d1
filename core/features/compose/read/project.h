// SPDX-License-Identifier: MPL-2.0
// A Compose project after reading: interpolated, merged, checked, in long forms and with its defaults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/features/compose/read/node.h"

namespace core::compose {

struct Variable {
  std::string value;
  Source source = Source::shell;
  std::string file = {};  // absolute, if a file has set it
};
using Variables = std::map<std::string, Variable, std::less<>>;

// One `${name...}` in a Compose file.
struct VariableUse {
  std::string name, default_value, alternate_value;
  bool required = false;
};

struct Project {
  std::string name;
  bool named_after_folder = false;  // neither the command nor the files have named it
  bool named_by_file = false;       // by the key `name`
  std::string directory;            // absolute
  std::vector<std::string> files;   // absolute, in the order of merging

  // What `docker compose config --format json` prints: `name`, `services`, `networks`, `volumes`, `secrets`,
  // `configs`, `models`. So paths are absolute, `env_file` is merged into `environment`, sizes are strings of
  // digits, durations are strings such as "1m30s", and what no active service uses is left out. It differs
  // from the printed text in these ways:
  //  - `x-` keys are kept at every level, as they were written, but interpolated.
  //  - A dollar sign is one character. Only the printer doubles it.
  //  - A secret or config with `environment` has the value in `content`, if the variable is set.
  //  - `bind.create_host_path` is always there if `bind` is.
  // A variable of `environment` that has no value is of kind null. The members of `services`, of
  // `environment` and of other maps with free names are sorted by name. Each string knows its Source.
  Node root;
  // The services that no active profile selects, in the form of `root["services"]`.
  Node inactive;

  Variables variables;  // the command's environment, and `.env`
  std::vector<VariableUse> uses;
  std::vector<std::string> warnings;  // each begins with its place
};

// A duration as Compose files write it: "1m30s", "500ms", "1d". In nanoseconds.
std::optional<std::int64_t> parse_nanoseconds(std::string_view text);

}  // namespace core::compose
