// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/model/operation.h"

namespace core::model {
namespace {

constexpr std::size_t kOperationsRemembered = 8;

}  // namespace

void ProjectOperations::begin(ProjectOperation next, WallTime now) {
  if (active() != nullptr) advance(ProjectStage::superseded, "", now);
  next.began = next.changed = {now};
  operations.insert(operations.begin(), std::move(next));
  if (operations.size() > kOperationsRemembered) operations.pop_back();
}

void ProjectOperations::advance(ProjectStage stage, std::string error, WallTime now) {
  auto& operation = operations.front();
  if (std::exchange(operation.stage, stage) != stage) operation.changed = {now};
  operation.error = std::move(error);
  if (!operation.has_work()) deferred.clear();
}

std::string operations_name(const JobKey& project) { return project.ns + "/" + project.id.text; }

Record to_record(const ProjectOperations& operations) {
  return {.kind = RecordKind::cluster,
          .name = ProjectOperations::kPlace.key(operations_name(operations.job())).name,
          .doc = {to_json(operations)},
          .create_index = {},
          .modify_index = {}};
}

}  // namespace core::model
