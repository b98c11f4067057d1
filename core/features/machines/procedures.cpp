// SPDX-License-Identifier: MPL-2.0
// Removals of machines and rotations of the CA as procedures.
#include "core/features/machines/model/ca_rotation.h"
#include "core/features/machines/model/removal.h"
#include "core/procedures/feature_table.h"

namespace core::procedures {
namespace {

constexpr Stage kRemovalStages[] = {
    {"draining", "Moving the work and the volumes off the machine", "detaching stopped", 24h, kCancelable},
    {"detaching", "Taking its vote and its certificate", "done stopped", 5min},
    {"stopped", "Stopped"},
    kDone};
constexpr Stage kRotationStages[] = {
    {"trust", "Waiting for all machines to trust the new CA", "issue cancelled", 30min, kCancelable},
    {"issue", "Issuing new certificates", "retire", 30min},
    {"retire", "Waiting for all machines to drop the old CA", "seal", 30min},
    {"seal", "Sealing the recovery kit", "done", 30min},
    {"cancelled", "Cancelled"},
    kDone};

Procedure of_removal(const model::Removal& removal) {
  const auto& machine = removal.machine;
  Procedure out{.id = machine.id(),
                .kind = Kind::removal,
                .subject = machine.name,
                .subject_id = machine.node.text,
                .title = "removal of machine " + machine.name,
                .stage = std::string(to_word(removal.stage)),
                .since = removal.changed,
                .error = removal.reason};
  if (removal.active() && !machine.node.empty()) out.locks = {{.node = machine.node}};
  return out;
}

Procedure of_rotation(const model::CaRotation& rotation) {
  return {.id = "ca-rotation",
          .kind = Kind::ca_rotation,
          .subject = "CA",
          .title = "rotation of the CA",
          .stage = std::string(to_word(rotation.phase)),
          .since = rotation.started};
}

std::vector<Procedure> removals_in(const model::Record& record) {
  const auto* removal = model::contents_of<model::Removal>(record);
  return removal != nullptr ? std::vector{of_removal(*removal)} : std::vector<Procedure>();
}

std::vector<Procedure> rotations_in(const model::Record& record) {
  const auto* rotation = model::contents_of<model::CaRotation>(record);
  return rotation != nullptr ? std::vector{of_rotation(*rotation)} : std::vector<Procedure>();
}

constexpr KindRow kMachineKinds[] = {{Kind::removal, kRemovalStages}, {Kind::ca_rotation, kRotationStages}};
constexpr Source kMachineSources[] = {{model::Removal::kPlace, removals_in},
                                      {model::CaRotation::kPlace, rotations_in}};

}  // namespace

extern const FeatureTable kMachinesTable{kMachineKinds, kMachineSources};

}  // namespace core::procedures
