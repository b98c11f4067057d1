// SPDX-License-Identifier: MPL-2.0
// What a node reads in /proc about the processes of a running task.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::usage {

// The ids are those of the host.
struct Process {
  std::int64_t pid = 0, parent = 0, user = 0;
  Timestamp started = {};
  Duration cpu_time = {};
  std::string terminal = {};  // "pts/0"; empty: none
  std::string command = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PID", &Process::pid);
    visit("ParentPID", &Process::parent);
    visit("UID", &Process::user);
    visit("StartedAt", &Process::started);
    visit("CPUTime", &Process::cpu_time);
    visit("Terminal", &Process::terminal);
    visit("Command", &Process::command);
  }
};

struct ProcessList {
  std::vector<Process> processes = {};
  std::uint64_t omitted = 0;  // over the limit
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Processes", &ProcessList::processes);
    visit("Omitted", &ProcessList::omitted);
  }
};

struct TaskCounters {
  std::uint64_t threads = 0;  // 0: the node cannot see the task's processes
  // Of the task's network namespace, without loopback. 0 in the node's own.
  std::uint64_t received_bytes = 0, sent_bytes = 0;
  // From and to disks, by the running processes and the children that they have waited for.
  std::uint64_t read_bytes = 0, written_bytes = 0;
  std::uint64_t node_memory_bytes = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Threads", &TaskCounters::threads);
    visit("ReceivedBytes", &TaskCounters::received_bytes);
    visit("SentBytes", &TaskCounters::sent_bytes);
    visit("ReadBytes", &TaskCounters::read_bytes);
    visit("WrittenBytes", &TaskCounters::written_bytes);
    visit("NodeMemoryBytes", &TaskCounters::node_memory_bytes);
  }
};

}  // namespace core::usage
