// SPDX-License-Identifier: MPL-2.0
// Runs a computation in a child process and waits for its result. Blocking: call on a worker, or use pool.h.
//
// Errors besides the computation's own: Errc::invalid if it exceeds its processor time or memory, timeout if
// it exceeds its elapsed time, unavailable if it was abandoned, io if the child cannot start or crashes. Each
// names the computation, and the limit if there is one. No child is left when a call returns.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace net::isolate {

struct Limits {
  std::string what;  // the subject of errors: "parsing the job file"
  core::Duration processor_time{};
  // Counted from `begun`. It also ends a child that waits, so it should leave room for a busy host.
  core::Duration elapsed_time{};
  std::size_t memory_bytes = 0;  // beyond what the child has when it starts
  std::chrono::steady_clock::time_point begun = std::chrono::steady_clock::now();
  std::function<bool()> abandoned = {};  // polled on the calling thread; true ends the child
};

using Output = core::Result<std::string>;
// A request from the child to its parent, for what the child cannot do without descriptors.
using Service = std::function<Output(const std::string& request)>;
using Closure = std::function<Output(const Service& parent)>;

// Runs `work` in a copy of this process, so it can read any object in memory; what it changes is lost. The
// copy has no descriptors and no other threads: `work` must not use SQLite, the log, or anything else that
// another thread may have locked. Starting takes about 10 ms for each GiB of this process.
Output run_forked(const Limits& limits, const Closure& work, const Service& service = {});

using Arguments = std::vector<std::string>;
struct Function {
  std::string_view name;
  Output (*run)(const Arguments& arguments);
};

// This program's file, also after an upgrade has replaced it.
inline constexpr const char* kThisProgram = "/proc/self/exe";
// Starts `program compute`, which must call serve() with a function of this name. That takes some
// milliseconds whatever the size of this process, and does not slow this process down.
Output run_spawned(const Limits& limits, const std::string& program, std::string_view function,
                   const Arguments& arguments);
// The main function of a spawned child. Returns only if the process was not started by run_spawned().
int serve(std::span<const Function> functions);

}  // namespace net::isolate
