// SPDX-License-Identifier: MPL-2.0
// The newest replacement of the cluster's CA, and how far each member has followed it. The records hold only
// certificates: private keys never enter the log. core/features/machines/membership/ca_rotation.h has the
// procedure.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"
#include "core/model/record.h"

namespace core::model {

enum class CaPhase {
  none,
  trust,   // members trust both CAs; servers get the new CA's key
  issue,   // the new CA signs; members get its certificates
  retire,  // members stop trusting the old CA
  seal,    // the leader seals the recovery kit and replaces the root key
  done,
  cancelled
};
constexpr std::array<std::string_view, 7> words(CaPhase) {
  return {"none", "trust", "issue", "retire", "seal", "done", "cancelled"};
}
constexpr bool under_way(CaPhase phase) { return phase >= CaPhase::trust && phase <= CaPhase::seal; }

// A machine that has not completed a phase.
struct CaStraggler {
  std::string id;  // of the member, or of a node that is no member
  std::string name;
  CaPhase phase = CaPhase::trust;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CaStraggler::id);
    visit("Name", &CaStraggler::name);
    visit("Phase", &CaStraggler::phase);
  }
};

struct CaRotation {
  static constexpr RecordPlace kPlace{.prefix = "ca-rotation"};
  CaPhase phase = CaPhase::none;
  std::uint64_t step = 0;                    // counts the phases of all rotations
  std::string old_authority, new_authority;  // in PEM
  Timestamp started;
  bool forced = false;  // this phase may end without the machines that do not answer
  std::vector<CaStraggler> left_behind;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Phase", &CaRotation::phase);
    visit("Step", &CaRotation::step);
    visit("OldAuthority", &CaRotation::old_authority);
    visit("NewAuthority", &CaRotation::new_authority);
    visit("Started", &CaRotation::started);
    visit("Forced", &CaRotation::forced);
    visit("LeftBehind", &CaRotation::left_behind);
  }
};

inline constexpr std::string_view kCaProgressRecords = "ca-progress/";

struct CaProgress {
  static constexpr RecordPlace kPlace{.prefix = kCaProgressRecords};
  std::uint64_t step = 0;  // the last that the member has completed
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Step", &CaProgress::step);
  }
};

inline const RecordKey kCaRotationRecord = CaRotation::kPlace.key("");
inline RecordKey ca_progress_key(std::string_view member) {
  return {RecordKind::cluster, std::string(kCaProgressRecords) + std::string(member)};
}

}  // namespace core::model
