// SPDX-License-Identifier: MPL-2.0
// How this process was started, so that another program can take its place in the same way.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/base/time.h"

namespace agent {

// Call before anything changes the arguments, the environment or the limits.
void note_origin(int argc, char** argv);
bool has_launcher();

struct NextProgram {
  std::string path = {};
  // If not zero, the service manager ends the program after this time, unless it has called end_trial(). Its
  // stderr goes to a file until then, which tells the agent that is started next why it has failed.
  core::Duration trial = {};
  std::string errors_file = {};
};
// Returns only if it fails. REQUIRES: note_origin(); no other thread runs.
core::Error replace_process(const NextProgram& next);
// Takes the limit of a trial back, and sends stderr where stdout goes. REQUIRES: this program is on trial.
void end_trial();
// Waits for those children of the replaced program that have ended by now. No loop knows them.
void reap_inherited_children();

}  // namespace agent
