// SPDX-License-Identifier: MPL-2.0
// What a node says about its agent in attributes.
#pragma once

#include <string_view>

#include "core/model/node/node.h"

namespace core::model {

inline constexpr std::string_view kHttpsAttribute = "unique.advertise.https";
// The id of the server that runs in the same agent; missing if there is none.
inline constexpr std::string_view kServerAttribute = "unique.server.id";

inline bool speaks_https(const Node& node) { return node.attributes.find(kHttpsAttribute) == "true"; }

}  // namespace core::model
