// SPDX-License-Identifier: MPL-2.0
// The limits of reading a Compose project.
#pragma once

#include "core/base/limits.h"

namespace core::limits {

/// # Reading Compose files

/// Values of a project, with each use of an alias, of `extends` and of `include` counted
inline constexpr std::size_t kComposeValuesMax = 250'000;
/// Text of a project and its env files, with aliases and variables expanded
inline constexpr std::size_t kComposeTextBytesMax = 32 * kMiB;
/// Keys of one mapping
inline constexpr std::size_t kComposeKeysMax = 5'000;
/// Nesting of values, of the defaults of variables, of `extends` and of `include`
inline constexpr std::size_t kComposeDepthMax = 64;

}  // namespace core::limits
