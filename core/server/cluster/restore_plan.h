// SPDX-License-Identifier: MPL-2.0
// What a restore would stop and start, and whether the snapshot's variables could be read afterwards.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::server {

struct RestorePlan {
  struct Line {
    AllocId alloc;
    std::string ns, name, node;
    bool keeps_disk = false;  // it has a sticky disk
    std::string volume = {};  // the single-writer CSI volume that it writes to
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("ID", &Line::alloc);
      visit("Namespace", &Line::ns);
      visit("Name", &Line::name);
      visit("NodeName", &Line::node);
      visit("StickyDisk", &Line::keeps_disk);
      visit("Volume", &Line::volume);
    }
  };
  std::vector<Line> stop, start;
  std::uint64_t unchanged = 0;       // allocations that go on running
  std::vector<std::string> unknown;  // nodes of which the running cluster knows nothing
  std::uint64_t unreadable = 0;      // variables
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stop", &RestorePlan::stop);
    visit("Start", &RestorePlan::start);
    visit("Unchanged", &RestorePlan::unchanged);
    visit("UnknownNodes", &RestorePlan::unknown);
    visit("UnreadableVariables", &RestorePlan::unreadable);
  }
};

// `current` is null if no cluster runs. The allocations on unknown nodes are listed to start, although they
// may still be running. Leaves `unreadable` at 0.
RestorePlan plan_restore(const model::StateView* current, const model::StateView& snapshot);

// The number of variables whose root key is missing, or is not one that `opens`.
std::uint64_t unreadable_variables(const model::StateView& view,
                                   const std::function<bool(const model::RootKey&)>& opens);

}  // namespace core::server
