// SPDX-License-Identifier: MPL-2.0
// An agent's *standing*, which it polls from the servers: how the cluster lists its certificate, and which
// CAs it must trust.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/features/machines/model/ca_rotation.h"

namespace core::server {

struct AskStanding {
  std::uint64_t completed = 0;  // the step of the CA's rotation that the agent has completed; 0: none
  // The digest of the previous response. A response that differs from it always comes from a state that a
  // leader has confirmed, so a lagging server cannot move an agent back to an earlier phase.
  std::string known;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Completed", &AskStanding::completed);
    visit("Known", &AskStanding::known);
  }
};

struct Standing {
  bool listed = false, removed = false;
  std::string address;  // `address` and `expires` are those of the member's record
  Timestamp expires;
  model::CaPhase phase = model::CaPhase::none;
  std::uint64_t step = 0;
  std::string old_authority, new_authority;
  bool awaited = false;  // the rotation waits for this member to complete the step
  Duration ask_again{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Listed", &Standing::listed);
    visit("Removed", &Standing::removed);
    visit("Address", &Standing::address);
    visit("Expires", &Standing::expires);
    visit("Phase", &Standing::phase);
    visit("Step", &Standing::step);
    visit("OldAuthority", &Standing::old_authority);
    visit("NewAuthority", &Standing::new_authority);
    visit("Awaited", &Standing::awaited);
    visit("AskAgain", &Standing::ask_again);
  }

  bool new_signs() const { return phase >= model::CaPhase::issue && phase <= model::CaPhase::done; }
  bool old_retired() const { return phase >= model::CaPhase::retire && phase <= model::CaPhase::done; }
  std::string digest() const { return hex(sha256(to_json(*this))); }
};

}  // namespace core::server
