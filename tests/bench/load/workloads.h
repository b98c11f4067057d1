// SPDX-License-Identifier: MPL-2.0
// What tasks cost beyond their start: logs, commands inside them, containers,
// artifacts.
#pragma once

namespace bench {

// A task writes 1 GB to its standard output.
void log_capture();
// `job logs -f` of 100 instances.
void job_logs();
// Lines go through a server to `cat` in a task on another node, and back.
void exec_echo();
// 50 containers, against `docker run -d` in a loop. Needs root.
void containers();
// An agent with 500 tasks of three drivers is killed and started again. Needs root.
void reattach();
// A file of 1 GB from a server on loopback, against curl.
void large_artifact();

}  // namespace bench
