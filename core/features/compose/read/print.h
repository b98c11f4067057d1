// SPDX-License-Identifier: MPL-2.0
// Prints a project as `docker compose config` does.
#pragma once

#include "core/features/compose/read/project.h"

namespace core::compose {

// `escape`: each dollar sign is doubled, so that the text can be read as a Compose file again. A project that
// was not interpolated has no need of it.
std::string config_json(const Project& project, bool escape = true);
std::string config_yaml(const Project& project, bool escape = true);

// Any value as it is, in one line.
std::string node_json(const Node& node);

}  // namespace core::compose
