// SPDX-License-Identifier: MPL-2.0
// Queries that are answered from the state in memory (core/server/queries/view_answers.h): /v1/search/fuzzy,
// /v1/jobs/statuses and /v1/scaling.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/server/queries/view_answers.h"

namespace agent::http {
namespace {

struct FuzzyBody {
  std::string text, context;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Text", &FuzzyBody::text);
    visit("Context", &FuzzyBody::context);
  }
};

struct NamedJob {
  std::string id, ns;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NamedJob::id);
    visit("Namespace", &NamedJob::ns);
  }
};
struct NamedJobs {
  std::vector<NamedJob> jobs;
  bool children = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Jobs", &NamedJobs::jobs);
    visit("IncludeChildren", &NamedJobs::children);
  }
};

core::Result<core::server::ListJobStatuses> statuses_request(const Call& call) {
  core::server::ListJobStatuses request;
  TRY(request.children, bool_parameter(call.request(), "include_children", false));
  if (!call.writes()) return request;
  TRY(auto named, body_as<NamedJobs>(call));
  if (named.jobs.empty()) return core::Error{core::Errc::invalid, "no jobs in request"};
  request.children = request.children || named.children;
  for (auto& job : named.jobs) {
    auto ns = job.ns.empty() ? std::string("default") : std::move(job.ns);
    if (ns != "*" && may(call.asker(), call.right(), ns))
      request.jobs.push_back({std::move(ns), core::JobId{std::move(job.id)}});
  }
  if (request.jobs.empty() && !call.asker().free())
    return permission_denied(call.asker(), describe_for_object(call.right(), "job"));
  // An empty list would mean all jobs, so ask for one that does not exist.
  if (request.jobs.empty()) request.jobs.push_back({});
  return request;
}

}  // namespace

core::Status job_statuses(const Call& call) {
  TRY(auto request, statuses_request(call));
  call.read(std::move(request), "");
  return core::ok_status();
}

void scaling_policies(const Call& call) {
  call.read(
      cs::ListScalingPolicies{.type_prefix = std::string(call.request().query.get("type").value_or(""))}, "");
}

// Looks in all namespaces that the asker may read.
core::Status scaling_policy(const Call& call) {
  TRY(auto query, query_from(call.request(), cs::ListScalingPolicies{call.id()}));
  query.ns = "*";
  call.narrow(query);
  call.read(std::move(query), "policy not found");
  return core::ok_status();
}

core::Status search_fuzzy(const Call& call) {
  const auto& limits = call.api().search;
  if (!limits.enabled)
    return core::Error{core::Errc::rejected,
                       "fuzzy search is not enabled: see fuzzy_enabled in the server's search block"};
  TRY(auto body, body_as<FuzzyBody>(call));
  if (body.context.empty()) body.context = "all";
  if (call.ns() != "*") TRY(check_search(call.asker(), body.context, call.ns()));
  if (body.text.size() < limits.term_length)
    return core::Error{core::Errc::rejected, "fuzzy search query must be at least " +
                                                 std::to_string(limits.term_length) + " characters, got " +
                                                 std::to_string(body.text.size())};
  if (!core::server::is_fuzzy_context(body.context))
    return core::Error{
        core::Errc::rejected,
        "context must be one of those of jobs, nodes, namespaces or 'all' for all contexts; got \"" +
            body.context + "\""};
  using core::model::RecordKind;
  const auto searched = [&](Right right) {
    auto names = call.names_with(RecordKind::name_space, right);
    std::erase_if(names, [&](const std::string& name) { return call.ns() != "*" && call.ns() != name; });
    return names;
  };
  core::server::FuzzySearch request{.text = std::move(body.text),
                                    .context = std::move(body.context),
                                    .of_jobs = searched(Right::read_job),
                                    .of_volumes = searched(Right::csi_list),
                                    .namespaces = {},
                                    .pools = call.names_with(RecordKind::node_pool, Right::pool_read),
                                    .nodes = may(call.asker(), Right::node_read, ""),
                                    .plugins = may(call.asker(), Right::plugin_list, ""),
                                    .results_max = limits.results};
  if (may_search(call.asker(), "namespaces", call.ns()))
    request.namespaces = call.names_with(RecordKind::name_space, Right::see_namespace);
  cs::Query query{.request = std::move(request), .ns = call.ns()};
  if (!call.asker().free()) query.filter = listable_variables_filter(call.asker());
  call.read(std::move(query), "");
  return core::ok_status();
}

}  // namespace agent::http
