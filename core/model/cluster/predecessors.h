// SPDX-License-Identifier: MPL-2.0
// Decides, from the servers' state, whether a placed allocation may start. It waits for every earlier
// allocation of its name that is still stopping, unless that one's node is away and it has no lease. It waits
// without exception for another writer of its single-writer CSI volumes. Nothing is stored: the answer
// follows the state.
#pragma once

#include <optional>
#include <string>

#include "core/base/fields.h"
#include "core/model/alloc/alloc.h"

namespace core::model {

class StateView;

struct Predecessor {
  AllocId alloc;        // empty: it waits for nodes, after a restore (core/model/settings/restore_roll.h)
  std::string text;     // for users: "Waiting for ..."
  bool silent = false;  // it waits for a node that does not respond; known to servers only

  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &Predecessor::alloc);
    visit("Text", &Predecessor::text);
  }
  friend bool operator==(const Predecessor& a, const Predecessor& b) { return same_fields(a, b); }
};

// Returns an allocation that must end before `alloc` starts; one on another node if there is any, because the
// client knows those on its own. No value if `alloc` may start, has started, or is not to run any more.
std::optional<Predecessor> awaited_predecessor(const Allocation& alloc, const StateView& view);

// "Waiting for allocation ID to stop", with what it `holds` if that is not empty.
std::string waiting_text(const Allocation& predecessor, const std::string& holds);

}  // namespace core::model
