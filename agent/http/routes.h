// SPDX-License-Identifier: MPL-2.0
// The routes of the API: path, methods, the right they need, and the handler. The kernel's are in one table
// (routes.cpp), and features add theirs (feature_table.h).
#pragma once

#include <span>

#include "agent/http/api.h"
#include "net/http/server/router.h"

namespace agent::http {

using net::http::kAny;
using net::http::kDelete;
using net::http::kGet;
using net::http::kPut;
using net::http::kWrite;

// Which agent answers.
enum class For {
  region,     // any agent of the region that the request names
  server,     // a server of that region
  authority,  // a server of the region from which that one copies access control, namespaces and pools
  node,       // as `region`; web pages of any origin that have a token may read the answer
  agent,      // this agent, and only to direct requests or those with a server_id
  itself,     // the handler decides
};

// Where the asker needs the route's right.
enum class In {
  request,  // the namespace that the request names; for an allocation, evaluation or deployment its own
  both,     // the object's own namespace, and the one that the request names, if it names one
  path,     // the namespace or node pool that the path names
  // The namespace or pool that the body names: the handler passes that to Call::permits(). With For::itself
  // the body may also name another region, so the token is looked up only by Call::authorize().
  body,
};

// A right that takes the place of the route's for some requests.
struct OtherRight {
  Right right = Right::unstated;
  bool (*applies)(const Call&) = nullptr;  // null: there is none
  std::string_view when = "";              // for the reference page
};

struct Route {
  // ":job", ":node", ":alloc", ":eval" and ":deployment" are ids. The beginning of an id is enough, except
  // for jobs; nodes may also be given by name.
  std::string_view path;
  net::http::Methods methods;
  Right right;
  Handler handle;
  // Query parameters besides those of all routes. A "*" marks parameters that may be repeated.
  std::string_view parameters = "";
  For answers = For::region;
  In place = In::request;
  OtherRight other = {};
};
// The kernel's and the features'.
std::span<const Route> all_routes();
// Whether it only says that the path is wrong, or that of a feature of Nomad Enterprise.
bool only_refuses(const Route& route);

// `api` outlives the router.
net::http::Router routes(const Api& api);

// parameters.cpp: refuses parameters that the route ignores. Otherwise a client with a misspelt filter would
// take the full list for a filtered one.
core::Status check_parameters(const Request& request, std::string_view known);
// The request with another value of the parameter, or without the parameter.
Request with_parameter(Request request, std::string_view name, std::optional<std::string_view> value);
// Whether any route has a query parameter of this name.
bool is_parameter(std::string_view name);
// resolve.cpp: replaces the beginning of an id, or a node's name, by the full id. If nothing matches, it
// stays as it is.
void resolve(const Call& call, core::server::ObjectKind object, std::function<void(const Call&)> then);

// agent/http/operator/problems.cpp
core::Status list_problems(const Call& call);
core::Status settle_job(const Call& call);
core::Status settle_cluster(const Call& call);

// agent/http/jobs/health.cpp
void job_health(const Call& call);
core::Status jobs_health(const Call& call);

// agent/http/logs
core::Status job_logs(const Call& call);
core::Status node_job_logs(const Call& call);

// agent/http/access/namespaces.cpp
void list_namespaces(const Call& call);
void get_namespace(const Call& call);
void set_namespace(const Call& call);
void delete_namespace(const Call& call);
void list_pools(const Call& call);
void get_pool(const Call& call);
void set_pool(const Call& call);
void delete_pool(const Call& call);
void pool_nodes(const Call& call);
void pool_jobs(const Call& call);
// agent/http/streaming/event_hub.cpp
core::Status event_stream(const Call& call);
// agent/http/access/policies.cpp
void list_policies(const Call& call);
void get_policy(const Call& call);
core::Status set_policy(const Call& call);
void delete_policy(const Call& call);
void list_roles(const Call& call);
void get_role(const Call& call);
core::Status get_role_by_name(const Call& call);
core::Status set_role(const Call& call);
void delete_role(const Call& call);
// agent/http/access/tokens.cpp
void stop_enforcing_acls(const Call& call);
core::Status bootstrap_acl(const Call& call);
core::Status list_tokens(const Call& call);
void get_token(const Call& call);
void get_own_token(const Call& call);
core::Status set_token(const Call& call);
void delete_token(const Call& call);
// agent/http/access/auth_methods.cpp
void list_auth_methods(const Call& call);
void get_auth_method(const Call& call);
core::Status set_auth_method(const Call& call);
void delete_auth_method(const Call& call);
void list_binding_rules(const Call& call);
void get_binding_rule(const Call& call);
core::Status set_binding_rule(const Call& call);
void delete_binding_rule(const Call& call);
// agent/http/access/login.cpp
core::Status log_in(const Call& call);
core::Status begin_oidc_login(const Call& call);
core::Status complete_oidc_login(const Call& call);
// agent/http/access/one_time.cpp
void make_one_time_token(const Call& call);
core::Status exchange_one_time_token(const Call& call);
// agent/http/jobs/deployments.cpp
core::Status fail_deployment(const Call& call);
core::Status pause_deployment(const Call& call);
core::Status promote_deployment(const Call& call);
void unblock_deployment(const Call& call);
core::Status set_alloc_health(const Call& call);

// agent/http/jobs/jobs.cpp
core::Status register_job(const Call& call);
core::Status deregister_job(const Call& call);
bool purges_job(const Call& call);
core::Status evaluate_job(const Call& call);
core::Status plan_job(const Call& call);
core::Status job_versions(const Call& call);
core::Status validate_job(const Call& call);
core::Status parse_job(const Call& call);
// agent/http/jobs/children.cpp
core::Status dispatch_job(const Call& call);
void dispatch_payload(const Call& call);
void force_periodic(const Call& call);
// agent/http/jobs/job_changes.cpp
core::Status revert_job(const Call& call);
core::Status set_job_stability(const Call& call);
core::Status scale_job(const Call& call);
// agent/http/jobs/job_records.cpp
core::Status job_submission(const Call& call);
core::Status tag_version(const Call& call);
void untag_version(const Call& call);
void job_actions(const Call& call);
// agent/http/node/nodes.cpp
core::Status node_allocations(const Call& call);
void evaluate_node(const Call& call);
void purge_node(const Call& call);
core::Status drain_node(const Call& call);
core::Status set_eligibility(const Call& call);
// agent/http/jobs/allocs.cpp
void list_allocations(const Call& call);
core::Status stop_allocation(const Call& call);
// agent/http/operator/metrics.cpp
void metrics(const Call& call);
// agent/http/jobs/services.cpp
void service(const Call& call);
void delete_service(const Call& call);
// agent/http/access/variables.cpp
void variables(const Call& call);
void variable(const Call& call);
core::Status set_variable(const Call& call);
core::Status delete_variable(const Call& call);
void rotate_root_key(const Call& call);
void remove_root_key(const Call& call);
void public_keys(const Call& call);
void openid_configuration(const Call& call);
// agent/http/volumes/volumes.cpp
core::Status list_volumes(const Call& call);
bool lists_host_volumes(const Call& call);
void read_volume(const Call& call);
void register_volume(const Call& call);
void create_volume(const Call& call);
core::Status deregister_volume(const Call& call);
core::Status delete_volume(const Call& call);
void detach_volume(const Call& call);
core::Status list_external_volumes(const Call& call);
void read_node_identity(const Call& call);  // agent/http/node/node_identity.cpp, like the next two
void renew_node_identity(const Call& call);
void introduce_node(const Call& call);
void agent_profile(const Call& call);           // agent/http/operator/profiles.cpp
void check_vault_identities(const Call& call);  // agent/http/operator/upgrade_check.cpp
core::Status create_volume_snapshots(
    const Call& call);  // agent/http/volumes/volume_snapshots.cpp, like the next two
core::Status delete_volume_snapshot(const Call& call);
core::Status list_volume_snapshots(const Call& call);
core::Status list_plugins(const Call& call);
void read_plugin(const Call& call);
// agent/http/operator/procedures.cpp
void list_procedures(const Call& call);
void read_procedure(const Call& call);
void cancel_procedure(const Call& call);
// agent/http/node/client_fs.cpp, agent/http/node/client_alloc.cpp, agent/http/node/client_node.cpp,
// agent/http/node/exec.cpp
void list_files(const Call& call);
void stat_file(const Call& call);
void cat_file(const Call& call);
void read_file_at(const Call& call);
void follow_file(const Call& call);
void task_logs(const Call& call);
void allocation_stats(const Call& call);
void allocation_checks(const Call& call);
void allocation_attachments(const Call& call);
void restart_tasks(const Call& call);
core::Status exec_in_task(const Call& call);
void run_action(const Call& call);
void alloc_snapshot(const Call& call);
void serve_copy(const Call& call);  // agent/http/node/client_snapshot.cpp
void signal_tasks(const Call& call);
void collect_allocation(const Call& call);
void client_stats(const Call& call);
void client_gc(const Call& call);
// agent/http/node/node_meta.cpp
void read_node_meta(const Call& call);
void change_node_meta(const Call& call);
// agent/http/node/node_images.cpp
void list_node_images(const Call& call);
void prune_node_images(const Call& call);
void preview_volume_seed(const Call& call);
// agent/http/jobs/evals.cpp
core::Status evaluation(const Call& call);
core::Status count_evaluations(const Call& call);
core::Status delete_evaluations(const Call& call);
// agent/http/operator/own_agent.cpp
void agent_host(const Call& call);
void agent_diagnosis(const Call& call);
void agent_schedulers(const Call& call);
void schedulers_config(const Call& call);
core::Status set_schedulers_config(const Call& call);
// agent/http/operator/agent.cpp
void agent_join(const Call& call);
void agent_force_leave(const Call& call);
void agent_self(const Call& call);
void agent_members(const Call& call);
void agent_servers(const Call& call);
void set_agent_servers(const Call& call);
void agent_health(const Call& call);
void agent_reload(const Call& call);
// agent/http/operator/monitor.cpp
void agent_monitor(const Call& call);
// agent/http/operator/monitor_export.cpp
void export_log(const Call& call);
// agent/http/operator/keyring.cpp
void list_keys(const Call& call);
void change_keys(const Call& call);
// agent/http/operator/status.cpp
void status_leader(const Call& call);
void status_peers(const Call& call);
void regions(const Call& call);
void system_gc(const Call& call);
core::Status plan_rebalance(const Call& call);
core::Status apply_rebalance(const Call& call);
core::Status simulate(const Call& call);
void reconcile_summaries(const Call& call);
// agent/http/operator/autopilot.cpp
void autopilot_configuration(const Call& call);
core::Status set_autopilot_configuration(const Call& call);
void autopilot_health(const Call& call);
// agent/http/operator/raft.cpp
void raft_configuration(const Call& call);
core::Status remove_raft_peer(const Call& call);
core::Status transfer_leadership(const Call& call);
// agent/http/operator/scheduler_config.cpp
core::Status get_scheduler_config(const Call& call);
core::Status set_scheduler_config(const Call& call);
// agent/http/operator/operator.cpp, agent/http/operator/log.cpp, agent/http/operator/sql.cpp
void save_snapshot(const Call& call);
core::Status restore_snapshot(const Call& call);
void plan_snapshot_restore(const Call& call);
core::Status operator_log(const Call& call);
core::Status operator_sql(const Call& call);
// routing.cpp: "/v1/job/web/restart" may name the job "web/restart", or an action that does not exist.
bool may_name_action(const Call& call);
inline constexpr std::string_view kNoJobOrAction =
    "job not found, and the end of the path is not an operation on jobs";
// agent/http/operator/rendezvous.cpp
void visit_rendezvous(const Call& call);
void leave_rendezvous(const Call& call);
// search.cpp, search_state.cpp
core::Status search(const Call& call);
// Whether the asker may search the context ("jobs", "vars", ...) in the namespace; true for unknown contexts.
bool may_search(const Asker& asker, std::string_view context, std::string_view ns);
// The same as an error that names the missing right.
core::Status check_search(const Asker& asker, std::string_view context, std::string_view ns);
void scaling_policies(const Call& call);
core::Status scaling_policy(const Call& call);
core::Status search_fuzzy(const Call& call);
core::Status job_statuses(const Call& call);

}  // namespace agent::http
