// SPDX-License-Identifier: MPL-2.0
// The kinds of query, each with its own arguments. The options that all share are in Query (query.h).
//
// To add one: a struct here, an entry in QueryKinds, and a function that answers it, in view_answers.h or
// store/state/read/reader.h. query_wire.cpp says how arguments travel. A feature has its queries in its
// table instead (core/server/feature_table.h).
#pragma once

#include <any>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/containers/one_of.h"
#include "core/base/containers/opaque.h"
#include "core/model/job/job.h"
#include "core/model/record.h"
#include "core/server/watch_key.h"

namespace core::model {
class StateView;
}

namespace core::server {

enum class ReadFrom : std::uint8_t {
  row,      // one row of the database, read on the loop: that is cheaper than a round trip to a thread
  rows,     // the database, on a reader thread
  view,     // the state in memory, on a reader thread
  child,    // the state in memory, in a child process that can be killed
  keyring,  // the server's decrypted root keys
  tokens,   // the server's cache of identities
};
// The part of its topic whose changes wake a blocking query.
enum class Watch : std::uint8_t { all, id, namespaced_id };

struct QueryInfo {
  std::string_view name;    // on the wire
  std::string_view metric;  // after "nomad.nomad."
  ReadFrom source;
  Topic topic;
  Watch watch = Watch::all;
};

// ---- jobs ----------------------------------------------------------------------------------------

struct ListJobs {
  static constexpr QueryInfo kInfo{"jobs", "job.list", ReadFrom::rows, Topic::jobs};
  bool meta = false;  // add their metadata to the stubs
};
struct GetJob {
  static constexpr QueryInfo kInfo{"job", "job.get_job", ReadFrom::row, Topic::job, Watch::namespaced_id};
  std::string id = {};
};
struct ListJobVersions {
  static constexpr QueryInfo kInfo{"job-versions", "job.get_job_versions", ReadFrom::rows, Topic::job,
                                   Watch::namespaced_id};
  std::string id = {};
};
struct GetJobSummary {
  static constexpr QueryInfo kInfo{"job-summary", "job_summary.get_job_summary", ReadFrom::row,
                                   Topic::job_allocs, Watch::namespaced_id};
  std::string id = {};
};
// The job file that a version was written in.
struct GetJobSubmission {
  static constexpr QueryInfo kInfo{"job-submission", "job.get_job_submission", ReadFrom::rows, Topic::job,
                                   Watch::namespaced_id};
  std::string id = {};
  std::uint64_t version = 0;
};
// The counts of a job's groups, and how they were scaled.
struct GetJobScale {
  static constexpr QueryInfo kInfo{"job-scale", "job.scale_status", ReadFrom::view, Topic::job_allocs,
                                   Watch::namespaced_id};
  std::string id = {};
};
// Jobs with their allocations, the most recently changed first.
struct ListJobStatuses {
  static constexpr QueryInfo kInfo{"job-statuses", "job.statuses", ReadFrom::view, Topic::statuses};
  std::vector<model::JobKey> jobs = {};  // only these; empty: all
  bool children = false;                 // also children of periodic and parameterized jobs
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Jobs", &ListJobStatuses::jobs);
    visit("Children", &ListJobStatuses::children);
  }
};
// A job's health as of `now`, with its causes.
struct GetJobHealth {
  static constexpr QueryInfo kInfo{"job-health", "job.health", ReadFrom::view, Topic::job_allocs,
                                   Watch::namespaced_id};
  std::string id = {};
  WallTime now = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &GetJobHealth::id);
    visit("Now", &GetJobHealth::now);
  }
};
struct ListJobHealth {
  static constexpr QueryInfo kInfo{"jobs-health", "job.list_health", ReadFrom::view, Topic::health};
  bool children = false;
  WallTime now = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Children", &ListJobHealth::children);
    visit("Now", &ListJobHealth::now);
  }
};
// All problems, of all namespaces.
struct ListProblems {
  static constexpr QueryInfo kInfo{"problems", "problem.list", ReadFrom::view, Topic::health};
  WallTime now = {};
  FeatureLevel level = {};  // of the agent that asks; servers of 0.6 read it
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Now", &ListProblems::now);
    visit("Level", &ListProblems::level);
  }
};
// What is still open (open_work.h). With kBlocks as its min_index, it waits until nothing is.
struct Settle {
  static constexpr QueryInfo kInfo{"settle", "settle", ReadFrom::view, Topic::anything};
  static constexpr Index kBlocks{1};
  std::string id = {};  // of a job; empty: the cluster
  Index since = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &Settle::id);
    visit("Since", &Settle::since);
  }
};
// The names, by id, of the nodes that have had allocations of the job or of its children.
struct ListJobNodes {
  static constexpr QueryInfo kInfo{"job-nodes", "job.nodes", ReadFrom::view, Topic::statuses};
  std::string id = {};
  std::uint64_t from_index = 0;  // only allocations that were placed since
  bool others = false;           // instead, the nodes that may have kept logs of it.
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &ListJobNodes::id);
    visit("FromIndex", &ListJobNodes::from_index);
    visit("Others", &ListJobNodes::others);
  }
};
struct ListScalingPolicies {
  static constexpr QueryInfo kInfo{"scaling", "scaling.list_policies", ReadFrom::view, Topic::jobs};
  std::string id = {};  // not empty: the answer is this one policy, in full
  std::string job = {}, type_prefix = {};
};
// The jobs with tasks that use Vault but have no identity for it.
struct ListJobsWithoutVaultIdentity {
  static constexpr QueryInfo kInfo{"vault-check", "operator.upgrade_check", ReadFrom::view, Topic::jobs};
};

// ---- nodes ---------------------------------------------------------------------------------------

struct ListNodes {
  static constexpr QueryInfo kInfo{"nodes", "client.list", ReadFrom::rows, Topic::nodes};
  bool resources = false, os = false;  // members of the stubs
};
struct GetNode {
  static constexpr QueryInfo kInfo{"node", "client.get_node", ReadFrom::row, Topic::node, Watch::id};
  std::string id = {};
};
// Each node with its capacity, and what its allocations have reserved of that.
struct ListNodeUsage {
  static constexpr QueryInfo kInfo{"node-use", "client.list_use", ReadFrom::view, Topic::allocs};
};

// ---- evaluations ---------------------------------------------------------------------------------

struct ListEvals {
  static constexpr QueryInfo kInfo{"evals", "eval.list", ReadFrom::rows, Topic::evals};
  std::string job = {}, status = {};  // empty: any
};
struct GetEval {
  static constexpr QueryInfo kInfo{"eval", "eval.get_eval", ReadFrom::row, Topic::eval, Watch::id};
  std::string id = {};
};
struct ListJobEvals {
  static constexpr QueryInfo kInfo{"job-evals", "job.evaluations", ReadFrom::rows, Topic::job_evals,
                                   Watch::namespaced_id};
  std::string id = {};
};

// ---- allocations ---------------------------------------------------------------------------------

struct ListAllocs {
  static constexpr QueryInfo kInfo{"allocs", "alloc.list", ReadFrom::rows, Topic::allocs};
  bool resources = false, task_states = true;  // members of the stubs
};
struct GetAlloc {
  static constexpr QueryInfo kInfo{"alloc", "alloc.get_alloc", ReadFrom::row, Topic::alloc, Watch::id};
  std::string id = {};
};
struct ListJobAllocs {
  static constexpr QueryInfo kInfo{"job-allocs", "job.allocations", ReadFrom::rows, Topic::job_allocs,
                                   Watch::namespaced_id};
  std::string id = {};
  bool all = false;                            // also those of an earlier job with this id
  bool resources = false, task_states = true;  // members of the stubs
};
struct ListEvalAllocs {
  static constexpr QueryInfo kInfo{"eval-allocs", "eval.allocations", ReadFrom::rows, Topic::eval_allocs,
                                   Watch::id};
  std::string id = {};
  bool resources = false, task_states = true;  // members of the stubs
};
struct ListDeploymentAllocs {
  static constexpr QueryInfo kInfo{"deployment-allocs", "deployment.allocations", ReadFrom::rows,
                                   Topic::deployment_allocs, Watch::id};
  std::string id = {};
  bool resources = false, task_states = true;  // members of the stubs
};
// Whole allocations, not stubs.
struct ListNodeAllocs {
  static constexpr QueryInfo kInfo{"node-allocs", "client.get_allocs", ReadFrom::rows, Topic::node_allocs,
                                   Watch::id};
  std::string id = {};
};

// ---- deployments ---------------------------------------------------------------------------------

struct ListDeployments {
  static constexpr QueryInfo kInfo{"deployments", "deployment.list", ReadFrom::rows, Topic::deployments};
};
struct GetDeployment {
  static constexpr QueryInfo kInfo{"deployment", "deployment.get_deployment", ReadFrom::rows,
                                   Topic::deployment, Watch::id};
  std::string id = {};
};
struct ListJobDeployments {
  static constexpr QueryInfo kInfo{"job-deployments", "job.deployments", ReadFrom::rows,
                                   Topic::job_deployments, Watch::namespaced_id};
  std::string id = {};
  bool all = false;  // also those of an earlier job with this id
};
struct GetLatestDeployment {
  static constexpr QueryInfo kInfo{"job-deployment", "job.latest_deployment", ReadFrom::rows,
                                   Topic::job_deployments, Watch::namespaced_id};
  std::string id = {};  // of the job
};

// ---- services ------------------------------------------------------------------------------------

struct ListServices {
  static constexpr QueryInfo kInfo{"services", "service_registration.list", ReadFrom::rows, Topic::services};
  bool versions = false;  // instead of their tags, numbers that change with their instances
};
struct GetService {
  static constexpr QueryInfo kInfo{"service", "service_registration.get_service", ReadFrom::view,
                                   Topic::service, Watch::namespaced_id};
  std::string id = {};      // its name
  std::string choose = {};  // "N|KEY": N instances, the same ones for the same key
  bool passing = false;     // only instances that pass their checks
};
struct ListAllocServices {
  static constexpr QueryInfo kInfo{"alloc-services", "alloc.get_service_registrations", ReadFrom::view,
                                   Topic::services};
  std::string id = {};
};
struct ListJobServices {
  static constexpr QueryInfo kInfo{"job-services", "job.get_service_registrations", ReadFrom::view,
                                   Topic::services};
  std::string id = {};
};

// ---- records, variables and keys -----------------------------------------------------------------

struct ListRecords {
  static constexpr QueryInfo kInfo{"records", "record.list", ReadFrom::rows, Topic::records};
  model::RecordKind kind = {};
};
struct GetRecord {
  static constexpr QueryInfo kInfo{"record", "record.get", ReadFrom::rows, Topic::records};
  model::RecordKind kind = {};
  std::string id = {};  // its name
};
struct ResolveToken {
  static constexpr QueryInfo kInfo{"identity", "acl.resolve_token", ReadFrom::tokens, Topic::records};
  std::string id = {};  // the digest of a token's secret, or a workload identity
};
struct ListVariables {
  static constexpr QueryInfo kInfo{"variables", "variables.list", ReadFrom::rows, Topic::variables};
};
struct GetVariable {
  static constexpr QueryInfo kInfo{"variable", "variables.read", ReadFrom::row, Topic::variable,
                                   Watch::namespaced_id};
  std::string id = {};  // its path
};
struct ListRootKeys {
  static constexpr QueryInfo kInfo{"root-keys", "keyring.list", ReadFrom::keyring, Topic::root_keys};
};
struct ListPublicKeys {
  static constexpr QueryInfo kInfo{"public-keys", "keyring.list_public", ReadFrom::keyring, Topic::root_keys};
};

// ---- volumes -------------------------------------------------------------------------------------

struct ListCsiVolumes {
  static constexpr QueryInfo kInfo{"csi-volumes", "volume.list", ReadFrom::view, Topic::records};
  std::string plugin = {}, node = {};  // prefixes of ids: of its plugin, of a node with a claim
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PluginID", &ListCsiVolumes::plugin);
    visit("NodeID", &ListCsiVolumes::node);
  }
};
struct GetCsiVolume {
  static constexpr QueryInfo kInfo{"csi-volume", "volume.get", ReadFrom::view, Topic::records};
  std::string id = {};
};
struct ListCsiPlugins {
  static constexpr QueryInfo kInfo{"csi-plugins", "plugin.list", ReadFrom::view, Topic::nodes};
};
struct GetCsiPlugin {
  static constexpr QueryInfo kInfo{"csi-plugin", "plugin.get", ReadFrom::view, Topic::nodes};
  std::string id = {};
  std::optional<std::vector<std::string>> namespaces = {};  // whose allocations are shown; unset: all
};
// The volumes that a plugin's controller listed (CsiListing). No JSON until it has answered.
struct GetCsiListing {
  static constexpr QueryInfo kInfo{"csi-listing", "volume.list_external", ReadFrom::view, Topic::records};
  std::string id = {};
};
// The query's prefix is of ids or names.
struct ListHostVolumes {
  static constexpr QueryInfo kInfo{"host-volumes", "host_volume.list", ReadFrom::view, Topic::records};
  std::string node = {}, node_pool = {};  // only volumes there; `node` is a prefix of ids
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ListHostVolumes::node);
    visit("NodePool", &ListHostVolumes::node_pool);
  }
};
struct GetHostVolume {
  static constexpr QueryInfo kInfo{"host-volume", "host_volume.get", ReadFrom::view, Topic::records};
  std::string id = {};
};
struct ListVolumeClaims {
  static constexpr QueryInfo kInfo{"volume-claims", "host_volume.list_claims", ReadFrom::view,
                                   Topic::records};
  std::string job = {}, task_group = {}, volume_name = {};  // empty: any
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("JobID", &ListVolumeClaims::job);
    visit("TaskGroup", &ListVolumeClaims::task_group);
    visit("VolumeName", &ListVolumeClaims::volume_name);
  }
};

// ---- search --------------------------------------------------------------------------------------

// Finds objects with a text anywhere in their names.
struct FuzzySearch {
  static constexpr QueryInfo kInfo{"fuzzy", "search.fuzzy", ReadFrom::view, Topic::jobs};
  std::string text = {}, context = {};  // context "all": every kind
  // The caller may see: the jobs and the volumes of these namespaces, and these namespaces and pools.
  std::vector<std::string> of_jobs = {}, of_volumes = {}, namespaces = {}, pools = {};
  bool nodes = true, plugins = true;
  std::uint64_t results_max = 100;  // of each kind
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Text", &FuzzySearch::text);
    visit("Context", &FuzzySearch::context);
    visit("Namespaces", &FuzzySearch::namespaces);
    visit("Nodes", &FuzzySearch::nodes);
    visit("OfJobs", &FuzzySearch::of_jobs);
    visit("OfVolumes", &FuzzySearch::of_volumes);
    visit("Pools", &FuzzySearch::pools);
    visit("Plugins", &FuzzySearch::plugins);
    visit("ResultsMax", &FuzzySearch::results_max);
  }
};

// ---- dry runs of the scheduler -------------------------------------------------------------------

struct PlanJob {
  static constexpr QueryInfo kInfo{"job-plan", "job.plan", ReadFrom::child, Topic::job, Watch::namespaced_id};
  model::Job job = {};
  bool diff = false;          // also list the differences from the registered job
  std::string warnings = {};  // repeated in the answer
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &PlanJob::job);
    visit("Diff", &PlanJob::diff);
    visit("Warnings", &PlanJob::warnings);
  }
};
struct SimulatedNodes {
  std::uint64_t count = 1;
  std::string like;  // the node that they equal; empty: the most frequent kind
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Count", &SimulatedNodes::count);
    visit("Like", &SimulatedNodes::like);
  }
};

// Nodes are given by id, by the beginning of it, or by name.
struct Simulate {
  static constexpr QueryInfo kInfo{"simulation", "operator.simulate", ReadFrom::child, Topic::allocs};
  std::vector<std::string> drain = {}, remove = {};
  std::vector<SimulatedNodes> add = {};
  std::vector<model::Job> jobs = {};  // to be registered
  std::vector<model::JobKey> stop = {};
  std::string region = {};  // of the cluster
  WallTime now = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DrainNodes", &Simulate::drain);
    visit("RemoveNodes", &Simulate::remove);
    visit("AddNodes", &Simulate::add);
    visit("Jobs", &Simulate::jobs);
    visit("StopJobs", &Simulate::stop);
    visit("Region", &Simulate::region);
    visit("Now", &Simulate::now);
  }
};
struct PlanRebalance {
  static constexpr QueryInfo kInfo{"rebalancing", "system.rebalance", ReadFrom::child, Topic::allocs};
  std::uint64_t moves_max = 10;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("MaxMoves", &PlanRebalance::moves_max);
  }
};

// A query of a feature, as the kernel sees it. It is answered from the view. core/server/feature_rows.h makes
// the rows.
struct Query;
struct QueryAnswer;
struct QueryRow {
  const QueryInfo* info;
  // With ACLs, a node may ask for one of its tasks in this namespace. Empty: nodes may not ask.
  std::string_view task_namespace;
  std::string_view (*id)(const std::any&);
  std::string (*arguments)(const std::any&);  // as in WireQuery
  Result<std::any> (*decode)(const std::string& id, const std::string& arguments);
  Result<QueryAnswer> (*answer)(const model::StateView&, const std::any&, const Query&);

  template <class T>
  static constexpr bool kDescribes = requires {
    T::kInfo;
  };
  template <class T>
  static const QueryRow& of() {
    const auto* row = find(T::kInfo.name);
    ASSERT(row != nullptr);
    return *row;
  }
  // Null if no feature has a query of this name.
  static const QueryRow* find(std::string_view name);
};
using FeatureQuery = Opaque<QueryRow>;

struct QueryKinds
    : Kinds<ListJobs, GetJob, ListJobVersions, GetJobSummary, ListJobAllocs, ListJobEvals, ListNodes, GetNode,
            ListNodeAllocs, ListEvals, GetEval, ListEvalAllocs, ListAllocs, GetAlloc, ListDeployments,
            GetDeployment, ListDeploymentAllocs, ListJobDeployments, GetLatestDeployment, PlanJob,
            ListServices, GetService, ListAllocServices, ListJobServices, ListRecords, GetRecord,
            ResolveToken, ListJobStatuses, FuzzySearch, ListScalingPolicies, ListVariables, GetVariable,
            ListRootKeys, ListPublicKeys, ListCsiVolumes, GetCsiVolume, ListCsiPlugins, GetCsiPlugin,
            GetCsiListing, GetJobSubmission, GetJobScale, ListHostVolumes, GetHostVolume, ListVolumeClaims,
            Simulate, PlanRebalance, ListJobsWithoutVaultIdentity, ListNodeUsage, GetJobHealth, ListJobHealth,
            ListJobNodes, ListProblems, Settle> {
  using Other = FeatureQuery;
};
using QueryRequest = OneOf<QueryKinds>;

// The objects whose ids may be abbreviated in the API's paths.
enum class ObjectKind : std::uint8_t { node, alloc, eval, deployment };
QueryRequest get_request(ObjectKind kind, std::string id);
QueryRequest list_request(ObjectKind kind);

}  // namespace core::server

extern template class core::OneOf<core::server::QueryKinds>;
