// SPDX-License-Identifier: MPL-2.0
#include "agent/client/executor/interruption.h"

#include <unistd.h>

#include <cstdlib>

#include "agent/client/executor/signals.h"
#include "agent/client/executor/supervisor.h"

namespace agent::client {
namespace {

using core::oci::Interruptions;

// The rest of a larger tree ends with its process group.
constexpr std::size_t kProcessesRead = 256;

std::vector<Interruptions::Process> process_tree(int root) {
  constexpr std::string_view kCaught = "\nSigCgt:";
  std::vector<Interruptions::Process> out;
  std::vector pids{root};
  for (std::size_t i = 0; i < std::min(pids.size(), kProcessesRead); ++i) {
    const auto status = posix::read_file("/proc/" + std::to_string(pids[i]) + "/status");
    const auto at = status.ok() ? status->find(kCaught) : std::string::npos;
    if (at == std::string::npos || status->find("\nState:\tZ") != std::string::npos) continue;
    const auto caught = std::strtoull(&(*status)[at + kCaught.size()], nullptr, 16);
    const auto below = children_of(pids[i]);
    out.push_back(
        {pids[i], !below.empty(), (caught >> (SIGINT - 1) & 1) != 0, ::getpgid(pids[i]) == pids[i]});
    pids.insert(pids.end(), below.begin(), below.end());
  }
  return out;
}

}  // namespace

void interrupt_further(Interruptions& interruptions, core::Instant now) {
  for (const auto& [pid, what] : interruptions.step(process_tree, now))
    if (what == Interruptions::Signal::kill_group)
      signal_process_group(pid, SIGKILL);
    else
      signal_process(pid, what == Interruptions::Signal::kill ? SIGKILL : SIGINT);
}

}  // namespace agent::client
