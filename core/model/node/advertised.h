// SPDX-License-Identifier: MPL-2.0
// Whether a node's agent speaks https at its HTTP address. The node says so in an attribute.
#pragma once

#include <string_view>

#include "core/model/node/node.h"

namespace core::model {

inline constexpr std::string_view kHttpsAttribute = "unique.advertise.https";

inline bool speaks_https(const Node& node) { return node.attributes.find(kHttpsAttribute) == "true"; }

}  // namespace core::model
