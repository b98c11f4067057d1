// SPDX-License-Identifier: MPL-2.0
// Runs a program to its end and returns its output. Blocking; call on a worker.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"

namespace agent::client {

struct ProgramEnd {
  int code = 0;      // 128 + signal if a signal ended it
  std::string out;   // stdout and stderr
  std::string err;   // stderr, if it was to be kept apart
  bool cut = false;  // it has printed more than is kept
};
struct ProgramRules {
  core::Duration patience = std::chrono::minutes(1);  // then it is killed, with the processes it started
  bool errors_apart = false;
  // Once this descriptor is readable, the program has three more seconds: whoever waits has to leave.
  int leaving = -1;
};
// `environment`: "KEY=value".
core::Result<ProgramEnd> run_program(const std::vector<std::string>& command,
                                     const std::vector<std::string>& environment,
                                     const std::string& input = "", const ProgramRules& rules = {});

// The agent's PATH, and the directories of the system's programs, which it may lack.
std::string program_path();
// The program's file in program_path(); empty if there is none.
std::string find_system_program(const std::string& name);

}  // namespace agent::client
