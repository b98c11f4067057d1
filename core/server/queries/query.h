// SPDX-License-Identifier: MPL-2.0
// Queries of the state, and how fresh their answers must be. An answer is the API's JSON text as the state
// stores it, so that it need not be decoded between disk and client.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/model/access/workload.h"
#include "core/model/shape.h"
#include "core/server/queries/cancellation.h"
#include "core/server/watch_key.h"

namespace core::model {
class StateView;
}

namespace core::server {

enum class Ask {
  jobs,
  job,
  job_versions,
  job_summary,
  job_allocs,
  job_evals,
  nodes,
  node,
  node_allocs,
  evals,
  eval,
  eval_allocs,
  allocs,
  alloc,
  deployments,
  deployment,
  deployment_allocs,
  job_deployments,
  job_deployment,
  job_plan,
  services,
  service,
  alloc_services,
  job_services,
  records,
  record,
  identity,
  job_statuses,
  fuzzy,
  scaling,
  variables,
  variable,
  root_keys,
  public_keys,
  csi_volumes,
  csi_volume,
  csi_plugins,
  csi_plugin,
  csi_listing,
  job_submission,
  job_scale,
  host_volumes,
  host_volume,
  volume_claims,
  simulation,
  rebalancing,
  vault_check,
  node_use
};

// What belongs to each kind of query: its name on the wire, its metric, and the changes that wake a blocking
// query. The function that answers it is named in store/state/read/reader.h or view_answers.h.
struct Question {
  enum class About { all, id, job };  // the whole topic, the object of the query's id, or the job of that id
  std::string_view word, metric;
  Topic topic;
  About about;
};
inline constexpr std::array<Question, 48> kQuestions{{
    {"jobs", "nomad.nomad.job.list", Topic::jobs, Question::About::all},
    {"job", "nomad.nomad.job.get_job", Topic::job, Question::About::job},
    {"job-versions", "nomad.nomad.job.get_job_versions", Topic::job, Question::About::job},
    {"job-summary", "nomad.nomad.job_summary.get_job_summary", Topic::job_allocs, Question::About::job},
    {"job-allocs", "nomad.nomad.job.allocations", Topic::job_allocs, Question::About::job},
    {"job-evals", "nomad.nomad.job.evaluations", Topic::job_evals, Question::About::job},
    {"nodes", "nomad.nomad.client.list", Topic::nodes, Question::About::all},
    {"node", "nomad.nomad.client.get_node", Topic::node, Question::About::id},
    {"node-allocs", "nomad.nomad.client.get_allocs", Topic::node_allocs, Question::About::id},
    {"evals", "nomad.nomad.eval.list", Topic::evals, Question::About::all},
    {"eval", "nomad.nomad.eval.get_eval", Topic::eval, Question::About::id},
    {"eval-allocs", "nomad.nomad.eval.allocations", Topic::eval_allocs, Question::About::id},
    {"allocs", "nomad.nomad.alloc.list", Topic::allocs, Question::About::all},
    {"alloc", "nomad.nomad.alloc.get_alloc", Topic::alloc, Question::About::id},
    {"deployments", "nomad.nomad.deployment.list", Topic::deployments, Question::About::all},
    {"deployment", "nomad.nomad.deployment.get_deployment", Topic::deployment, Question::About::id},
    {"deployment-allocs", "nomad.nomad.deployment.allocations", Topic::deployment_allocs,
     Question::About::id},
    {"job-deployments", "nomad.nomad.job.deployments", Topic::job_deployments, Question::About::job},
    {"job-deployment", "nomad.nomad.job.latest_deployment", Topic::job_deployments, Question::About::job},
    {"job-plan", "nomad.nomad.job.plan", Topic::job, Question::About::job},
    {"services", "nomad.nomad.service_registration.list", Topic::services, Question::About::all},
    {"service", "nomad.nomad.service_registration.get_service", Topic::service, Question::About::job},
    {"alloc-services", "nomad.nomad.alloc.get_service_registrations", Topic::services, Question::About::all},
    {"job-services", "nomad.nomad.job.get_service_registrations", Topic::services, Question::About::all},
    {"records", "nomad.nomad.record.list", Topic::records, Question::About::all},
    {"record", "nomad.nomad.record.get", Topic::records, Question::About::all},
    {"identity", "nomad.nomad.acl.resolve_token", Topic::records, Question::About::all},
    {"job-statuses", "nomad.nomad.job.statuses", Topic::statuses, Question::About::all},
    {"fuzzy", "nomad.nomad.search.fuzzy", Topic::jobs, Question::About::all},
    {"scaling", "nomad.nomad.scaling.list_policies", Topic::jobs, Question::About::all},
    {"variables", "nomad.nomad.variables.list", Topic::variables, Question::About::all},
    {"variable", "nomad.nomad.variables.read", Topic::variable, Question::About::job},
    {"root-keys", "nomad.nomad.keyring.list", Topic::root_keys, Question::About::all},
    {"public-keys", "nomad.nomad.keyring.list_public", Topic::root_keys, Question::About::all},
    {"csi-volumes", "nomad.nomad.volume.list", Topic::records, Question::About::all},
    {"csi-volume", "nomad.nomad.volume.get", Topic::records, Question::About::all},
    {"csi-plugins", "nomad.nomad.plugin.list", Topic::nodes, Question::About::all},
    {"csi-plugin", "nomad.nomad.plugin.get", Topic::nodes, Question::About::all},
    {"csi-listing", "nomad.nomad.volume.list_external", Topic::records, Question::About::all},
    {"job-submission", "nomad.nomad.job.get_job_submission", Topic::job, Question::About::job},
    {"job-scale", "nomad.nomad.job.scale_status", Topic::job_allocs, Question::About::job},
    {"host-volumes", "nomad.nomad.host_volume.list", Topic::records, Question::About::all},
    {"host-volume", "nomad.nomad.host_volume.get", Topic::records, Question::About::all},
    {"volume-claims", "nomad.nomad.host_volume.list_claims", Topic::records, Question::About::all},
    {"simulation", "nomad.nomad.operator.simulate", Topic::allocs, Question::About::all},
    {"rebalancing", "nomad.nomad.system.rebalance", Topic::allocs, Question::About::all},
    {"vault-check", "nomad.nomad.operator.upgrade_check", Topic::jobs, Question::About::all},
    {"node-use", "nomad.nomad.client.list_use", Topic::allocs, Question::About::all},
}};
constexpr const Question& about(Ask ask) { return kQuestions[static_cast<std::size_t>(ask)]; }
constexpr std::array<std::string_view, kQuestions.size()> words(Ask) {
  std::array<std::string_view, kQuestions.size()> out;
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = kQuestions[i].word;
  return out;
}

struct Query {
  static constexpr const char* kName = "State.Query";
  Ask ask = Ask::jobs;
  std::string id;                                          // of the one object; empty for lists
  std::string ns = "default";                              // "*": all namespaces, for lists
  model::RecordKind kind = model::RecordKind::name_space;  // of records
  std::string prefix;                                      // of ids, for lists
  bool stale = false;                                      // any server may answer; otherwise only the leader
  std::uint64_t min_index = 0;                             // block until the answer's index is over this ...
  Duration wait{};                                         // ... or this has passed
  std::uint64_t per_page = 0;                              // 0: all
  std::string next_token;                                  // first id of the wanted page
  std::string filter;                                      // of a list: core/filter
  bool reverse = false;                                    // a list from its end
  std::string job, status;                                 // of evaluations: of that job, with that status
  bool all = false;  // of a job's allocations: also those of an earlier job with this id
  NodeId node;       // of a variable: the node that reads it for a task
  std::string secret_id;
  model::Workload task;     // that task
  std::string choose;       // of a service's instances: "N|KEY", the same N for the same key
  std::string wish;         // JSON: for job_plan a DryRun, for job_submission the version, for nodes "os"
                            // to add its name, for others see view_answers.h
  bool resources = false;   // add resources to stubs; to those of jobs their metadata
  bool task_states = true;  // allocation stubs carry task states
  model::Shape shape = model::Shape::current;  // the release whose clients decode the answer
  // Not on the wire. Of allocations: the state from which the page before was read, see QueryAnswer::state.
  std::shared_ptr<const model::StateView> state = {};
  // Not on the wire. Shared with the caller; null: the query cannot be ended early.
  std::shared_ptr<Cancellation> cancellation = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ask", &Query::ask);
    visit("ID", &Query::id);
    visit("Namespace", &Query::ns);
    visit("Kind", &Query::kind);
    visit("Prefix", &Query::prefix);
    visit("Stale", &Query::stale);
    visit("MinIndex", &Query::min_index);
    visit("Wait", &Query::wait);
    visit("PerPage", &Query::per_page);
    visit("NextToken", &Query::next_token);
    visit("Filter", &Query::filter);
    visit("Reverse", &Query::reverse);
    visit("Job", &Query::job);
    visit("Status", &Query::status);
    visit("All", &Query::all);
    visit("NodeID", &Query::node);
    visit("SecretID", &Query::secret_id);
    visit("Task", &Query::task);
    visit("Choose", &Query::choose);
    visit("Wish", &Query::wish);
    visit("Resources", &Query::resources);
    visit("TaskStates", &Query::task_states);
    visit("Shape", &Query::shape);
  }
};

struct QueryAnswer {
  std::shared_ptr<const std::string> json;  // null when the object is missing
  Index index;
  bool known_leader = true;
  Duration last_contact{};  // since this server heard from the leader; 0 on the leader
  std::string next_token;
  std::shared_ptr<const model::StateView> state =
      {};  // not null: the next page can be read from the same state
};

// Whether the query filters or reverses a list. Servers of earlier releases ignore that and answer with the
// whole list.
inline bool chooses(const Query& query) {
  return !query.filter.empty() || query.reverse || !query.job.empty() || !query.status.empty() || query.all ||
         !query.choose.empty();
}

// A query's answer on the wire.
struct QueryReply {
  bool found = false;
  std::string json;
  Index index;
  bool known_leader = true;
  Duration last_contact{};
  std::string next_token;
  bool chooses = false;  // the answering server knows the members that chooses() reads
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Found", &QueryReply::found);
    visit("JSON", &QueryReply::json);
    visit("Index", &QueryReply::index);
    visit("KnownLeader", &QueryReply::known_leader);
    visit("LastContact", &QueryReply::last_contact);
    visit("NextToken", &QueryReply::next_token);
    visit("Chooses", &QueryReply::chooses);
  }
};

// Asks for the leader and the voters, by their RPC addresses.
struct AskStatus {
  static constexpr const char* kName = "Status.Peers";
  bool stale = false;  // do not wait for a leader
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Stale", &AskStatus::stale);
  }
};
struct ClusterStatus {
  std::string leader;  // empty: none
  std::vector<std::string> peers;
  std::string cluster_id;  // empty: not in a cluster yet, or of an earlier release
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Leader", &ClusterStatus::leader);
    visit("Peers", &ClusterStatus::peers);
    visit("ClusterID", &ClusterStatus::cluster_id);
  }
};

// What a blocking query waits for.
WatchKey watch_key(const Query& query);

}  // namespace core::server
