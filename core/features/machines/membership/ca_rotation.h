// SPDX-License-Identifier: MPL-2.0
// The leader's part in replacing the cluster's CA: it begins the next phase when all members have completed
// the present one. The members' part is in renewal.h; docs/internals/protocols/keys.md describes the phases.
//
//   RotateCa ─> trust ─> issue ─> retire ─> seal ─> done
//                 └─ CancelCaRotation ─> cancelled
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/features/machines/membership/standing.h"
#include "core/features/machines/model/event_ca_rotation.h"
#include "core/model/view.h"

namespace core::server {

// Its phase is `none` if there has been no rotation.
model::CaRotation ca_rotation_of(const model::StateView& view);
// True if a rotation is under way that starts from the cluster's CA `present`. A restored state may contain a
// rotation that the machines finished long ago.
bool rotates_from(const model::CaRotation& rotation, std::string_view present);
// `leads`: the member is the leader's machine, which alone has work in the phase `seal`.
Standing standing_of(const model::StateView& view, std::string_view member, bool leads);

// True if the server may answer from its local state. Otherwise it first records the completed step, if any,
// and then reads a state that a leader has confirmed.
bool answers_locally(const AskStanding& ask, const Standing& local);
// Errc::denied unless the member is a listed server.
Status check_key_recipient(const model::StateView& view, std::string_view member);

// The facts about the server that is asked to replace the CA.
struct RotationRequest {
  bool signs = false, renews = false;  // whether tls.ca_key_file and tls.auto_renew are set
  std::string present;                 // its CA
  std::string other_region;            // a region that it is federated with, if any
};
// True if the server has to generate a new CA, false if a rotation is under way already. Errc::invalid if it
// cannot replace the CA.
Result<bool> needs_new_authority(const model::StateView& view, const RotationRequest& request);

model::CaRotationChanged changing_rotation(const model::StateView& view, model::CaRotation rotation);
model::CaRotationChanged entering_phase(const model::StateView& view, model::CaRotation rotation,
                                        model::CaPhase phase);

struct CaRotationStatus : model::CaRotation {
  std::vector<model::CaStraggler> waiting;  // the machines that have not completed the present phase
  bool servers_suffice = true;  // a majority of servers has completed it; even a forced phase needs that
  template <class Visit>
  static void fields(Visit&& visit) {
    CaRotation::fields(visit);
    visit("Waiting", &CaRotationStatus::waiting);
    visit("ServersSuffice", &CaRotationStatus::servers_suffice);
  }
};
CaRotationStatus ca_rotation_status(const model::StateView& view);

// The event that ends the present phase, if that is due. REQUIRES: a rotation is under way.
std::optional<model::CaRotationChanged> next_in_rotation(const model::StateView& view, Duration in_phase);

}  // namespace core::server
