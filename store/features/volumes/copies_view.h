// SPDX-License-Identifier: MPL-2.0
// The SQL view `volume_copies`: the rows of core/features/volumes/model/copy_list.h, without the advice.
#pragma once

#include <string>

namespace store::state {

std::string volume_copies_view();

}  // namespace store::state
