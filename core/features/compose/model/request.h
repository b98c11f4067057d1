// SPDX-License-Identifier: MPL-2.0
// The body and the answer of PUT /v1/compose/:project/up and /v1/compose/:project/down.
#pragma once

#include "core/features/compose/model/operation.h"

namespace core::model {

struct ProjectRequest {
  std::string by = {};          // "user@host"
  Index job_modify_index = {};  // of the project's job, as the command has read it; 0: there is none
  // Each is a body of PUT /v1/jobs. `jobs` are registered at once, and `deferred_jobs` after the work.
  std::vector<json::Raw> jobs = {}, deferred_jobs = {};
  std::map<std::string, std::map<std::string, std::string>> variables = {};  // the items, by path
  ProjectWork work = {};
  ProjectIntent intent = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("By", &ProjectRequest::by);
    visit("JobModifyIndex", &ProjectRequest::job_modify_index);
    visit("Jobs", &ProjectRequest::jobs);
    visit("DeferredJobs", &ProjectRequest::deferred_jobs);
    visit("Variables", &ProjectRequest::variables);
    visit("Work", &ProjectRequest::work);
    visit("Intent", &ProjectRequest::intent);
  }
};

struct ProjectResponse {
  std::string operation = {};
  EvalId evaluation = {};  // these two are set if the project's job was among `jobs`
  Index job_modify_index = {};
  std::string warnings = {};
  std::vector<std::string> skipped_variables = {};  // the token may not write them, or they are invalid
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ProcedureID", &ProjectResponse::operation);
    visit("EvalID", &ProjectResponse::evaluation);
    visit("JobModifyIndex", &ProjectResponse::job_modify_index);
    visit("Warnings", &ProjectResponse::warnings);
    visit("SkippedVariables", &ProjectResponse::skipped_variables);
  }
};

}  // namespace core::model
