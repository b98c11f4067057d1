// SPDX-License-Identifier: MPL-2.0
// Checks that the parts of a project fit together.
#pragma once

#include "core/features/compose/read/node.h"

namespace core::compose {

// `model` is normalized and has only the active services; `inactive` has the others.
Status check_consistency(const Node& model, const Node& inactive);

}  // namespace core::compose
