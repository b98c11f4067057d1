// SPDX-License-Identifier: MPL-2.0
// Large structs that many files read, write and compare. FIELDS_ELSEWHERE(T) behind the struct keeps each of
// these files from compiling its field list again, which would be a fifth of the build's time;
// FIELDS_HERE(T) in one .cpp compiles it. Both stand in namespace core.
#pragma once

#include "core/base/fields.h"

#define FIELDS_ELSEWHERE(T) CORE_FIELDS_ONCE(extern, T)
#define FIELDS_HERE(T) CORE_FIELDS_ONCE(, T)
#define CORE_FIELDS_ONCE(linkage, T)                                    \
  linkage template void encode(json::Writer&, const T&, Zeros);         \
  linkage template void encode_members(json::Writer&, const T&, Zeros); \
  linkage template Status decode(json::Value, T&);                      \
  linkage template bool detail::equal(const T&, const T&);
