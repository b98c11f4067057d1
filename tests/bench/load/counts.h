// SPDX-License-Identifier: MPL-2.0
// Instructions and bytes of a server for single operations. Unlike times, they hardly differ between rounds.
#pragma once

namespace bench {

// Needs valgrind.
void counts();

}  // namespace bench
