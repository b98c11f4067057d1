// SPDX-License-Identifier: MPL-2.0
// Fills in the values that a Compose file may omit. `model` is a whole file in the long form.
#pragma once

#include "core/features/compose/read/reading.h"

namespace core::compose {

// The defaults of single entries, such as the protocol of a port.
void add_defaults(Node& model);
// Makes the paths on the user's machine absolute. With an empty `home`, "~" is an ordinary name.
void resolve_paths(Node& model, const std::string& directory, const std::string& home);
// Gives their values to the variables, build arguments, secrets and configs that only name a variable.
Status take_from_environment(Node& model, const Variables& variables, Reading& reading);
// Adds the defaults that depend on the whole project: the default network, the names of resources, and
// implied dependencies.
void normalize(Node& model, const std::string& project);

}  // namespace core::compose
