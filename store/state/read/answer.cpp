// SPDX-License-Identifier: MPL-2.0
// Finds the function of reader.h that answers a query.
#include "store/state/read/list.h"
#include "store/state/read/reader.h"

namespace store::state {
namespace {

namespace cs = core::server;

struct ReadByKind {
  Connection& db;
  const cs::Query& query;

  model::JobKey job(const std::string& id) const { return {query.ns, core::JobId{id}}; }
  ListOptions options() const {
    return {.prefix = query.prefix,
            .ns = query.ns,
            .per_page = query.per_page,
            .next_token = query.next_token,
            .filter = query.filter,
            .reverse = query.reverse,
            .shape = query.shape};
  }
  template <class AllocList>
  ListOptions stub_options(const AllocList& request) const {
    auto list = options();
    list.resources = request.resources;
    list.task_states = request.task_states;
    return list;
  }

  Result<Answer> operator()(const cs::ListJobs& request) const {
    auto list = options();
    list.resources = request.meta;
    return list_jobs(db, list);
  }
  Result<Answer> operator()(const cs::ListNodes& request) const {
    auto list = options();
    list.resources = request.resources;
    list.os = request.os;
    return list_nodes(db, list);
  }
  Result<Answer> operator()(const cs::ListEvals& request) const {
    auto list = options();
    list.job = request.job;
    list.status = request.status;
    return list_evals(db, list);
  }
  Result<Answer> operator()(const cs::GetJob& request) const {
    return get_job(db, job(request.id), query.shape);
  }
  Result<Answer> operator()(const cs::ListJobVersions& request) const {
    return list_job_versions(db, job(request.id), options());
  }
  Result<Answer> operator()(const cs::GetJobSubmission& request) const {
    return get_job_submission(db, job(request.id), request.version);
  }
  Result<Answer> operator()(const cs::GetJobSummary& request) const {
    return get_job_summary(db, job(request.id));
  }
  Result<Answer> operator()(const cs::ListJobAllocs& request) const {
    return list_job_allocs(db, job(request.id), request.all, stub_options(request));
  }
  Result<Answer> operator()(const cs::ListJobEvals& request) const {
    return list_job_evals(db, job(request.id), options());
  }
  Result<Answer> operator()(const cs::GetNode& request) const {
    return get_node(db, core::NodeId{request.id}, query.shape);
  }
  Result<Answer> operator()(const cs::ListNodeAllocs& request) const {
    return list_node_allocs(db, core::NodeId{request.id}, options());
  }
  Result<Answer> operator()(const cs::GetEval& request) const {
    return get_eval(db, core::EvalId{request.id}, query.shape);
  }
  Result<Answer> operator()(const cs::ListEvalAllocs& request) const {
    return list_eval_allocs(db, core::EvalId{request.id}, stub_options(request));
  }
  Result<Answer> operator()(const cs::ListAllocs& request) const {
    return list_allocs(db, stub_options(request));
  }
  Result<Answer> operator()(const cs::GetAlloc& request) const {
    return get_alloc(db, core::AllocId{request.id}, query.shape);
  }
  Result<Answer> operator()(const cs::ListDeployments&) const { return list_deployments(db, options()); }
  Result<Answer> operator()(const cs::GetDeployment& request) const {
    return get_deployment(db, core::DeploymentId{request.id});
  }
  Result<Answer> operator()(const cs::ListDeploymentAllocs& request) const {
    return list_deployment_allocs(db, core::DeploymentId{request.id}, stub_options(request));
  }
  Result<Answer> operator()(const cs::ListJobDeployments& request) const {
    return list_job_deployments(db, job(request.id), request.all, options());
  }
  Result<Answer> operator()(const cs::GetLatestDeployment& request) const {
    return latest_deployment(db, job(request.id));
  }
  Result<Answer> operator()(const cs::ListServices& request) const {
    return request.versions ? list_service_versions(db) : list_services(db, options());
  }
  Result<Answer> operator()(const cs::ListRecords& request) const {
    return list_records(db, request.kind, options());
  }
  Result<Answer> operator()(const cs::GetRecord& request) const {
    return get_record(db, {request.kind, request.id});
  }
  Result<Answer> operator()(const cs::ListVariables&) const { return list_variables(db, options()); }
  Result<Answer> operator()(const cs::GetVariable& request) const {
    return get_variable(db, {query.ns, request.id});
  }

  template <class Kind>
  Result<Answer> operator()(const Kind&) const {
    if constexpr (!std::is_same_v<Kind, cs::FeatureQuery>)
      static_assert(Kind::kInfo.source != cs::ReadFrom::row && Kind::kInfo.source != cs::ReadFrom::rows);
    return core::Error{core::Errc::unsupported,
                       "query " + core::quoted(query.info().name) + " is not answered from the database"};
  }
};

}  // namespace

Result<Answer> answer(Connection& db, const core::server::Query& query) {
  return query.request.visit(ReadByKind{db, query});
}

}  // namespace store::state
