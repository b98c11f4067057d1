// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/registrar.h"

#include "tests/support/csi_scene.h"

namespace sim::fleet {
namespace {

using core::model::CsiVolumeState;

constexpr const char* kSpareVolume = "spare";

}  // namespace

void Registrar::enroll(core::Rng& rng) {
  if (busy()) return;
  const auto number = std::to_string(++count_);
  wanted_ = {test::csi_volume(kSpareVolume),
             {{"password", std::string(rng.chance(500) ? kWrongPassword : "") + number}}};
  wanted_.spec.parameters["edition"] = number;
  fleet_.world.say("the operator registers a volume with the password " + wanted_.secrets.at("password"));
  before_ = read();
  restores_ = fleet_.observed.restores();
  registration_.emplace(std::vector{wanted_}, false);
  carry_out(Registration::ReadVolume{});
}

core::server::CsiVolumeBefore Registrar::read() const {
  const auto& state = fleet_.observed.state();
  core::server::CsiVolumeBefore out;
  if (const auto volume = core::model::find_csi_volume(state, "default", kSpareVolume)) out.stored = *volume;
  if (fleet_.disks.secrets.contains(kSpareVolume)) out.secrets = fleet_.disks.secrets.at(kSpareVolume);
  out.has_controller = !core::model::csi_controller(core::model::csi_plugins(state)["disks"]).empty();
  return out;
}

void Registrar::carry_out(const Registration::Output& request) {
  const auto store = [this](const core::server::CsiSecrets& secrets) {
    fleet_.disks.secrets[kSpareVolume] = secrets;
    if (secrets.empty()) fleet_.disks.secrets.erase(kSpareVolume);
    step({core::Unit{}});
  };
  std::visit(core::Overloaded{
                 [&](const Registration::ReadVolume&) { step({read()}); },
                 [&](const Registration::StoreSecrets& asked) { store(asked.secrets); },
                 [&](const Registration::RestoreSecrets& asked) { store(asked.secrets); },
                 [&](const core::server::ChangeCsiVolume& command) {
                   fleet_.submit(command, [this](const core::Result<Answer>& answer) {
                     disturbed_ = disturbed_ || !answer.ok();
                     answer.ok() ? step({answer->index}) : step(answer.error());
                   });
                 },
                 [&](const Registration::AwaitController&) { await_controller(); },
                 [&](const Registration::Finished& end) {
                   if (!disturbed_ && fleet_.observed.restores() == restores_)
                     fleet_.require(check_outcome(end.volumes.ok()));
                   registration_.reset();
                 },
             },
             request);
}

void Registrar::await_controller() {
  const auto settled = [this] {
    const auto volume = core::model::find_csi_volume(fleet_.observed.state(), "default", kSpareVolume);
    return !volume || volume->state != CsiVolumeState::validating;
  };
  fleet_.await(settled, [this] {
    const auto volume = read().stored;
    Registration::Settled out;
    if (volume) out.json = "{}";
    if (volume && volume->state == CsiVolumeState::failed) out.failure = volume->failure;
    step({out});
  });
}

std::string Registrar::check_outcome(bool accepted) const {
  const auto now = read();
  const auto expected = accepted ? core::server::CsiVolumeBefore{wanted_.spec, wanted_.secrets} : before_;
  // A restore may bring back a volume in the middle of its registration.
  if (!accepted && before_.stored && before_.stored->state != CsiVolumeState::ready) return "";
  const auto said = std::string("I23: a volume was ") + (accepted ? "registered" : "refused") + ", but ";
  if (now.secrets != expected.secrets) return said + "has other secrets";
  if (now.stored.has_value() != expected.stored.has_value())
    return said + (now.stored ? "exists" : "is gone");
  if (now.stored && now.stored->parameters != expected.stored->parameters)
    return said + "has other parameters";
  return accepted && now.stored->state != CsiVolumeState::ready ? said + "is not ready" : "";
}

}  // namespace sim::fleet
