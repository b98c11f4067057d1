// SPDX-License-Identifier: MPL-2.0
// Which copies of a host volume would be left without its node.
#pragma once

#include <vector>

#include "core/features/volumes/model/copy_list.h"

namespace core::model {

// The best first. `copies`: as copies_of() lists them; `node`: the volume's.
std::vector<VolumeCopy> spare_copies(std::vector<VolumeCopy> copies, const NodeId& node);

}  // namespace core::model
