// SPDX-License-Identifier: MPL-2.0
// The versions that this build reports to clients, to other agents, and on the command line.
#pragma once

#include <string_view>

namespace core {

// The release of Nomad whose API, job files and commands this one supports. It is compared by constraints
// on ${attr.nomad.version} and by tools that need a minimum version. A feature of that release that is
// missing here is refused with an error that names it.
inline constexpr std::string_view kVersion = "1.10.0";
// The version of this program itself; see version.cpp.
extern const std::string_view kOwnVersion;

#ifdef __OPTIMIZE__
constexpr bool kOptimized = true;
#else
constexpr bool kOptimized = false;
#endif
inline constexpr std::string_view kNotOptimized =
    "not optimized, and several times slower; `make` builds the program for production";

}  // namespace core
