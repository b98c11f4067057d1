// SPDX-License-Identifier: MPL-2.0
#include "core/base/assert.h"

#include <cstdio>
#include <cstdlib>
#include <stacktrace>

namespace core {

void crash(const char* file, int line, const char* kind, std::string_view what) noexcept {
  // First, because the trace needs memory and the program's file.
  std::fprintf(stderr, "%s:%d: %s: %.*s\n", file, line, kind, static_cast<int>(what.size()), what.data());
  std::fflush(stderr);
  std::fputs(std::to_string(std::stacktrace::current(1, 32)).c_str(), stderr);
  std::fflush(stderr);
  std::abort();
}

}  // namespace core
