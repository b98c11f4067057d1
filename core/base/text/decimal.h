// SPDX-License-Identifier: MPL-2.0
// Numbers as text for people and shells.
#pragma once

#include <string>
#include <string_view>

namespace core {

// "1.5e-05" as "0.000015": without the exponent that shells, bc and many programs do not read. Text without
// one stays as it is. REQUIRES: a decimal number.
std::string plain_digits(std::string_view number);

}  // namespace core
