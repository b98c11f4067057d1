// SPDX-License-Identifier: MPL-2.0
// The platform for which a service's image is built.
#pragma once

#include "core/features/compose/job/translate.h"

namespace core::compose {

// Empty means the builder's own platform, or the first of `build.platforms`. `own` is this machine's
// architecture.
std::string build_platform(const Node& service, const std::vector<NodeFacts>& nodes, const std::string& own);

}  // namespace core::compose
