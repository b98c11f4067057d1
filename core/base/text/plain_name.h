// SPDX-License-Identifier: MPL-2.0
// Names for places that allow few characters, such as files.
#pragma once

#include <string>
#include <string_view>

namespace core {

// Writes every byte that is not a letter, a digit, '-', '_' or in `also` as '~' and two hex digits. Different
// texts get different names. REQUIRES: `also` has no '~'.
std::string plain_name(std::string_view text, std::string_view also = "");

}  // namespace core
