// SPDX-License-Identifier: MPL-2.0
// The events of a project's operations (operation.h); see core/model/log/event.h.
#pragma once

#include "core/features/compose/model/operation.h"
#include "core/model/log/event_host_volumes.h"
#include "core/model/log/event_variables.h"

namespace core::model {

// Stores the operation together with its first writes, or changes nothing. Errc::in_use if the project is
// locked, or if one of its jobs has changed since the command has read it.
struct ProjectOperationBegun {
  static constexpr std::uint16_t kType = 208;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "ProjectOperationBegun";
  JobKey project = {};
  Index job_modify_index = {};  // that the project's job must have; 0: there must be none
  ProjectOperation operation = {};
  bool yields_to_migration = false;  // refuse while one is running
  std::vector<JobRegistered> registered = {}, deferred = {};
  std::vector<JobDeregistered> stopped = {};
  std::vector<VariableSet> variables = {};
  std::vector<RecordKey> forgotten = {};  // the records of projects whose operations ended long ago
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Project", &ProjectOperationBegun::project);
    visit("JobModifyIndex", &ProjectOperationBegun::job_modify_index);
    visit("Operation", &ProjectOperationBegun::operation);
    visit("YieldsToMigration", &ProjectOperationBegun::yields_to_migration);
    visit("Registered", &ProjectOperationBegun::registered);
    visit("Deferred", &ProjectOperationBegun::deferred);
    visit("Stopped", &ProjectOperationBegun::stopped);
    visit("Variables", &ProjectOperationBegun::variables);
    visit("Forgotten", &ProjectOperationBegun::forgotten);
  }
};

// One step of the active operation. The step to `migrating` registers the deferred jobs.
struct ProjectOperationAdvanced {
  static constexpr std::uint16_t kType = 209;
  static constexpr FeatureLevel kSince = kLevel6;
  static constexpr const char* kName = "ProjectOperationAdvanced";
  JobKey project = {};
  std::string operation = {};  // its id
  ProjectStage stage = ProjectStage::done;
  std::string error = {};
  std::vector<JobDeregistered> deregistered = {};
  std::map<std::string, HostVolumesChanged> deletions = {};  // by the volume's id
  std::map<std::string, std::string> volume_errors = {};
  std::vector<Evaluation> evals = {};  // of the deferred version of the project's job
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Project", &ProjectOperationAdvanced::project);
    visit("OperationID", &ProjectOperationAdvanced::operation);
    visit("Stage", &ProjectOperationAdvanced::stage);
    visit("Error", &ProjectOperationAdvanced::error);
    visit("Deregistered", &ProjectOperationAdvanced::deregistered);
    visit("Deletions", &ProjectOperationAdvanced::deletions);
    visit("VolumeErrors", &ProjectOperationAdvanced::volume_errors);
    visit("Evals", &ProjectOperationAdvanced::evals);
  }
};

}  // namespace core::model
