// SPDX-License-Identifier: MPL-2.0
// Reads and writes YAML with libyaml.
#pragma once

#include "core/features/compose/read/reading.h"

namespace core::compose {

// The documents of a file, without the empty ones. Aliases and merge keys (`<<`) are expanded, and plain
// scalars get the types that Docker Compose gives them.
Result<std::vector<Node>> parse_yaml(std::string_view text, const std::string& file, Reading& reading);

// A text that parse_yaml() reads as the same value.
std::string yaml_text(const Node& root);

}  // namespace core::compose
