// SPDX-License-Identifier: MPL-2.0
// What a layer takes from those below it. An archive may have "tmp/file" without "tmp": as in containerd, the
// directory then keeps the owner, mode and attributes that it has in a lower layer. And a hard link may name
// a lower layer's file. Images share layers, so these go into one more layer on top. Needs root.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::client::images {

// `layers`: their directories, from the bottom. Creates `directory` as a layer and returns true, if the image
// needs one.
core::Result<bool> make_parents_layer(const std::vector<std::string>& layers, const std::string& directory);

}  // namespace agent::client::images
