// SPDX-License-Identifier: MPL-2.0
// An operator who registers a CSI volume again and again, sometimes with a password that its controller
// refuses. Does for CsiRegistration what agent/http/volumes does.
#pragma once

#include <optional>

#include "core/server/commands/csi_registration.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class Registrar {
 public:
  explicit Registrar(Fleet& fleet) : fleet_(fleet) {}

  void enroll(core::Rng& rng);
  bool busy() const { return registration_.has_value(); }

 private:
  using Registration = core::server::CsiRegistration;

  void carry_out(const Registration::Output& request);
  void step(const Registration::Input& response) { carry_out(registration_->step(response)); }
  core::server::CsiVolumeBefore read() const;
  void await_controller();
  // A volume that is accepted is ready with its new parameters and secrets. One that is refused stays as it
  // was.
  std::string check_outcome(bool accepted) const;

  Fleet& fleet_;
  std::optional<core::server::CsiRegistration> registration_;
  Registration::Volume wanted_;
  core::server::CsiVolumeBefore before_;
  std::uint64_t count_ = 0, restores_ = 0;
  bool disturbed_ = false;  // a command has failed, and may take effect at any time
};

}  // namespace sim::fleet
