// SPDX-License-Identifier: MPL-2.0
// The commands that begin and cancel an operation of a project, and the leader's steps in between.
#pragma once

#include "core/features/compose/model/events.h"
#include "core/server/duties/turn.h"

namespace core::server {

// Answered once the first writes are applied. Errc::in_use: nothing was changed, because the project is
// locked or has changed; the caller may wait, read the project again, and repeat the command.
struct BeginProjectOperation {
  static constexpr const char* kName = "Project.Begin";
  static constexpr std::uint16_t kMethod = 245;
  static constexpr FeatureLevel kSince = kLevel6;
  model::JobKey project = {};
  std::string id = {};
  model::ProjectVerb verb = model::ProjectVerb::up;
  std::string by = {};
  Index job_modify_index = {};  // as in ProjectRequest, like the rest
  std::vector<RegisterJob> jobs = {}, deferred_jobs = {};
  std::vector<SetVariable> variables = {};
  model::ProjectWork work = {};
  model::ProjectIntent intent = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Project", &BeginProjectOperation::project);
    visit("ID", &BeginProjectOperation::id);
    visit("Verb", &BeginProjectOperation::verb);
    visit("By", &BeginProjectOperation::by);
    visit("JobModifyIndex", &BeginProjectOperation::job_modify_index);
    visit("Jobs", &BeginProjectOperation::jobs);
    visit("DeferredJobs", &BeginProjectOperation::deferred_jobs);
    visit("Variables", &BeginProjectOperation::variables);
    visit("Work", &BeginProjectOperation::work);
    visit("Intent", &BeginProjectOperation::intent);
  }
};
Result<Prepared> prepare(BeginProjectOperation&& command, Setting& s);

// Releases the lock, and drops the remaining work. It stops no container, and starts none.
struct CancelProjectOperation {
  static constexpr const char* kName = "Project.Cancel";
  static constexpr std::uint16_t kMethod = 246;
  static constexpr FeatureLevel kSince = kLevel6;
  model::JobKey project = {};
  std::string id = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Project", &CancelProjectOperation::project);
    visit("ID", &CancelProjectOperation::id);
  }
};
Result<Prepared> prepare(const CancelProjectOperation& command, Setting& s);

// next_step.cpp
NextStep next_in_operation(Turn& turn);
// The event of `nomad job stop`.
model::JobDeregistered deregistration(const model::JobKey& job, bool purge, Setting& s);

}  // namespace core::server
