// SPDX-License-Identifier: MPL-2.0
// The flags of `nomad agent`, of all releases: a table for parsers of command lines, and the settings that
// the flags change.
#pragma once

#include <span>

#include "agent/config/config.h"

namespace agent::config {

struct Flags {
  bool dev = false;
  Texts config_paths;  // -config, in order
  Config layer;        // the settings of the other flags
};

enum class FlagKind { boolean, text, number, repeated };

struct FlagSpec {
  std::string_view name;  // without the dash
  FlagKind kind;          // boolean: a value is optional and given with '='
  std::string_view help;
};

// In the order of the help text.
std::span<const FlagSpec> flag_specs();
// Applies -<name>=<value>. For a boolean without a value, `value` is "true". The error can be printed as it
// is. REQUIRES: `name` is in flag_specs().
core::Status set_flag(Flags& flags, std::string_view name, std::string_view value);

}  // namespace agent::config
