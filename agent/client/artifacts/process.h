// SPDX-License-Identifier: MPL-2.0
// `nomad artifacts`: the process that fetches a task's artifacts. The agent writes a FetchOrder to its stdin
// and reads one FetchWord per line from its stdout.
//
// For each artifact it forks a child that drops all rights and fetches it. Then it moves the result to
// the destination, and removes the child's directory:
//   <task>/tmp/.artifact   for downloading and unpacking, on the file system of the destination
#pragma once

namespace agent::client {

// Call this first in main, before any initialisation, if argv[1] is "artifacts".
int artifacts_main();

}  // namespace agent::client
