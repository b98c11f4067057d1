// SPDX-License-Identifier: MPL-2.0
// Checks that stay on in release builds, and the ways to abort on purpose.
//
// ASSERT: a condition that only a bug of ours can break. UNREACHABLE: a branch that is never taken. PANIC:
// continuing would be unsafe (failed fsync, corrupt committed entry); the next start recovers as after any
// crash. All three print their message and a stack trace to stderr, and abort.
#pragma once

#include <string_view>

namespace core {

// Prints "<file>:<line>: <kind>: <what>" and the callers to stderr, and aborts the process.
[[noreturn]] void crash(const char* file, int line, const char* kind, std::string_view what) noexcept;

}  // namespace core

#define ASSERT(condition) \
  (static_cast<bool>(condition) ? void(0) : ::core::crash(__FILE__, __LINE__, "assertion failed", #condition))
#define UNREACHABLE() ::core::crash(__FILE__, __LINE__, "reached the unreachable", __func__)
#define PANIC(reason) ::core::crash(__FILE__, __LINE__, "panic", reason)
