// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/interruptions.h"

#include <algorithm>

#include "core/base/rng.h"
#include "core/oci/interruptions.h"

namespace sim {

// A process that catches SIGINT goes on. A parent takes its time to reap a child.
std::string check_interruptions(std::uint64_t seed) {
  using core::oci::Interruptions;
  struct Running {
    int parent = 0;
    bool catches = false, zombie = false;
  };
  core::Rng rng(seed);
  std::map<int, Running> all{{1, {0, rng.chance(500)}}};
  for (auto left = rng.below(8); left > 0; --left)
    all.emplace(all.size() + 1, Running{1 + static_cast<int>(rng.below(all.size())), rng.chance(500)});
  const auto has_children = [&](int pid) {
    return std::ranges::any_of(all, [&](const auto& one) { return one.second.parent == pid; });
  };
  const auto tree = [&](int) {
    std::vector<Interruptions::Process> out;
    for (const auto& [pid, one] : all)
      if (!one.zombie) out.push_back({pid, has_children(pid), one.catches});
    return out;
  };
  Interruptions ending;
  ending.begin(1, rng.chance(500), {});
  while (const auto now = ending.next_deadline()) {
    for (const auto& [pid, signal] : ending.step(tree, *now)) {
      auto& one = all.at(pid);
      one.zombie = signal == Interruptions::Signal::kill || !one.catches;
      if (one.zombie && has_children(pid)) return "interruption: a process becomes an orphan";
    }
    std::erase_if(all, [&](const auto& one) { return one.second.zombie && rng.chance(600); });
  }
  return tree(1).empty() ? "" : "interruption: a process is left";
}

}  // namespace sim
