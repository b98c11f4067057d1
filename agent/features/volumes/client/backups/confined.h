// SPDX-License-Identifier: MPL-2.0
// `nomad executor confined AGENT-PID RULE... -- PROGRAM ARGUMENT...`: becomes the program, which ends with
// the agent.
//
// restic opens files by their paths, so a running task could lead it out of the volume by replacing a
// directory with a link. With rules, Landlock limits it to the system's programs and to these paths:
//
//   r:PATH  read      w:PATH  read and write      R:PATH, W:PATH  the same, and no part may be a link
//   !       fail if the kernel has no Landlock
#pragma once

namespace agent::client {

inline constexpr const char* kConfined = "confined";

// argv[0] is kConfined. Returns only if it fails.
int run_confined(int argc, char** argv);

}  // namespace agent::client
