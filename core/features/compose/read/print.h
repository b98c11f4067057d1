// SPDX-License-Identifier: MPL-2.0
// Prints a project as `docker compose config` does.
#pragma once

#include "core/features/compose/read/project.h"

namespace core::compose {

// With `escape`, each dollar sign is doubled, so that the text can be read as a Compose file again. That is
// not needed for a project that was not interpolated.
std::string config_json(const Project& project, bool escape = true);
std::string config_yaml(const Project& project, bool escape = true);

// Prints any node as JSON on one line.
std::string node_json(const Node& node);

}  // namespace core::compose
