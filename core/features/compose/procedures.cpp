// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/procedures.h"

#include "core/procedures/feature_table.h"

namespace core::procedures {
namespace {

constexpr Stage kOperationStages[] = {
    {"stopping", "Waiting for the containers to stop", "deleting migrating done failed cancelled superseded",
     30min, kCancelable},
    {"deleting", "Moving the volumes to the trash", "migrating done failed cancelled", 30min, kCancelable},
    {"migrating", "Waiting for the one-time services", "done failed cancelled superseded", 24h, kCancelable},
    kDone,
    kFailed,
    {"cancelled", "Cancelled"},
    {"superseded", "Superseded by a later change"}};

std::vector<Procedure> operations_in(const model::Record& record) {
  std::vector<Procedure> out;
  if (const auto* project = model::contents_of<model::ProjectOperations>(record))
    for (auto one = project->operations.rbegin(); one != project->operations.rend(); ++one)
      out.push_back(of_operation(*project, *one));
  return out;
}

std::optional<Procedure> active_operation_in(const model::Record& record) {
  const auto* project = model::contents_of<model::ProjectOperations>(record);
  if (project == nullptr || project->active() == nullptr) return std::nullopt;
  return of_operation(*project, *project->active());
}

constexpr KindRow kComposeKinds[] = {{Kind::up, kOperationStages}, {Kind::down, kOperationStages}};
constexpr Source kComposeSources[] = {{model::ProjectOperations::kPlace, operations_in, active_operation_in}};

}  // namespace

Procedure of_operation(const model::ProjectOperations& project, const model::ProjectOperation& operation) {
  const bool up = operation.verb == model::ProjectVerb::up;
  return {.id = operation.id,
          .kind = up ? Kind::up : Kind::down,
          .ns = project.ns,
          .subject = project.project,
          .subject_id = project.project,
          .title = (up ? "update of project " : "shutdown of project ") + quoted(project.project) +
                   (operation.by.empty() ? "" : " by " + operation.by),
          .stage = std::string(to_word(operation.stage)),
          .since = operation.changed,
          .error = operation.error};
}

extern const FeatureTable kComposeTable{kComposeKinds, kComposeSources};

}  // namespace core::procedures
