// SPDX-License-Identifier: MPL-2.0
// The commands about replacing the cluster's CA; see core/features/machines/membership/ca_rotation.h.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/server/commands/commands.h"

namespace core::server {

// Begins a rotation, unless one is under way.
struct RotateCa {
  static constexpr const char* kName = "Cluster.RotateCA";
  static constexpr std::uint16_t kMethod = 132;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string present;  // the certificate of the CA that signs now, in PEM
  std::string next;     // the new CA's certificate, whose key the sender has stored; empty: begin no rotation
  bool force = false;   // the present phase may end without the machines that do not answer
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Present", &RotateCa::present);
    visit("Next", &RotateCa::next);
    visit("Force", &RotateCa::force);
  }
};

// Only in the first phase, while the new CA has signed nothing.
struct CancelCaRotation {
  static constexpr const char* kName = "Cluster.CancelCARotation";
  static constexpr std::uint16_t kMethod = 133;
  static constexpr FeatureLevel kSince = kLevel4;
  template <class Visit>
  static void fields(Visit&&) {}
};

// Reports that a member has completed a phase. A server sends it for itself, or for a client, which is
// identified by its certificate.
struct CompleteCaStep {
  static constexpr const char* kName = "Cluster.CompleteCAStep";
  static constexpr std::uint16_t kMethod = 134;
  static constexpr FeatureLevel kSince = kLevel4;
  std::string member;
  std::uint64_t step = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Member", &CompleteCaStep::member);
    visit("Step", &CompleteCaStep::step);
  }
};

Result<Prepared> prepare(const RotateCa& command, Setting& s);
Result<Prepared> prepare(const CancelCaRotation& command, Setting& s);
Result<Prepared> prepare(const CompleteCaStep& command, Setting& s);

}  // namespace core::server
