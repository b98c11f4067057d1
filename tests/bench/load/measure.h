// SPDX-License-Identifier: MPL-2.0
// Measurements of a process, and statistics of samples.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/bench/table.h"

namespace bench {

using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;

struct Memory {
  double resident_mb = 0, proportional_mb = 0;
  double peak_mb = 0;  // the most that was ever resident
};
Memory memory_of(pid_t pid);
// Memory::peak_mb counts from now on.
void forget_peak(pid_t pid);
// User and system time used so far.
Seconds cpu_of(pid_t pid);
// All child processes of `pid`, direct and indirect.
std::vector<pid_t> descendants(pid_t pid);
std::string command_of(pid_t pid);

struct Output {
  bool ok = false;
  std::string text;  // of standard output and standard error
};
// Runs a program, and returns as soon as it has ended. `environment` overrides that of this process.
Output run_and_read(std::vector<std::string> command, std::vector<std::string> environment);

inline double seconds_since(Clock::time_point begun) { return Seconds(Clock::now() - begun).count(); }
// "20,000".
std::string with_commas(std::uint64_t number);

// The rows of one round. Those after a failure get names of their own, so that they spoil no median.
class Round {
 public:
  // Returns `ok`.
  bool expect(bool ok, const std::string& what);
  bool valid() const { return note_.empty(); }
  // Any round of this process, except those of the other program of a comparison.
  static bool any_failed() { return any_failed_; }
  void add(const std::string& name, double value, const std::string& unit) const;

 private:
  std::string note_;
  static inline bool any_failed_ = false;
};

// The value below which `percent` percent of the samples are.
double percentile(std::vector<double> samples, double percent);

}  // namespace bench
