// SPDX-License-Identifier: MPL-2.0
// Answers to the queries that read from the state in memory: ReadFrom::view and ReadFrom::child, except for
// PlanJob (dry_run.h). An answer has no JSON if its object does not exist.
#pragma once

#include <string>

#include "core/model/view.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/queries/query.h"

namespace core::server {

// Calls the function below that fits the query's kind. Errc::unsupported if there is none.
Result<QueryAnswer> view_answer(const model::StateView& view, const Query& query);

Result<QueryAnswer> view_answer(const model::StateView&, const GetJobScale&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListJobStatuses&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetJobHealth&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListJobHealth&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListProblems&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListJobNodes&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const Settle&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListScalingPolicies&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListJobsWithoutVaultIdentity&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListNodeUsage&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListCsiVolumes&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetCsiVolume&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListCsiPlugins&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetCsiPlugin&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetCsiListing&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListHostVolumes&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const GetHostVolume&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListVolumeClaims&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const FuzzySearch&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const Simulate&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const PlanRebalance&, const Query&);

// Instances of services are sorted by id, but those that `choose` picks are in the order of its preference.
// The index is that of the last change to any service. A service without instances is "[]".
Result<QueryAnswer> view_answer(const model::StateView&, const GetService&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListAllocServices&, const Query&);
Result<QueryAnswer> view_answer(const model::StateView&, const ListJobServices&, const Query&);

bool is_fuzzy_context(std::string_view name);
// A plugin without its allocations, in the API's form.
std::string csi_plugin_json(const model::CsiPlugin& plugin);

}  // namespace core::server
