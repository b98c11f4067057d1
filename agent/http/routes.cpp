// SPDX-License-Identifier: MPL-2.0
#include "agent/http/routes.h"

#include <utility>

#include "agent/discovery/rendezvous_messages.h"
#include "agent/http/feature_table.h"
#include "agent/http/history.h"
#include "agent/http/node/port_forward.h"
#include "agent/http/node/task_processes.h"
#include "agent/http/node/volume_size.h"
#include "agent/http/usage/usage.h"

namespace agent::http {
namespace {

// Answers with what the state has; `missing` is the text of a 404.
template <class Kind>
void list(const Call& call) {
  Kind kind;
  if constexpr (requires { kind.id; }) kind.id = call.id();
  call.read(std::move(kind), "");
}
template <class Kind>
void job(const Call& call) {
  const bool ambiguous = std::is_same_v<Kind, cs::GetJob> && may_name_action(call);
  call.read(Kind{call.id()}, ambiguous ? kNoJobOrAction : "job not found");
}
core::Status list_jobs(const Call& call) {
  const auto meta = bool_parameter(call.request(), "meta", false);
  if (!meta.ok()) return core::invalid(meta.error().detail);
  call.read(cs::ListJobs{.meta = *meta}, "");
  return core::ok_status();
}
core::Status list_nodes(const Call& call) {
  const auto os = bool_parameter(call.request(), "os", false);
  if (!os.ok()) return core::invalid(os.error().detail);
  call.read(cs::ListNodes{.os = *os}, "");
  return core::ok_status();
}
void node_use(const Call& call) { call.read(cs::ListNodeUsage{}, ""); }
void node(const Call& call) { call.read(cs::GetNode{call.id()}, "node not found"); }
void alloc(const Call& call) { call.read(cs::GetAlloc{call.id()}, "alloc not found"); }
void alloc_services(const Call& call) { call.read(cs::ListAllocServices{call.id()}, "allocation not found"); }
void deployment(const Call& call) { call.read(cs::GetDeployment{call.id()}, "deployment not found"); }

void not_there(const Call& call) { call.fail(404, "resource not found"); }
// For /v1/client/fs/ with an unknown call, or with a known one that lacks the allocation.
void no_such_file_call(const Call& call) {
  const auto id = call.id();
  const bool known =
      id == "ls" || id == "stat" || id == "cat" || id == "readat" || id == "stream" || id == "logs";
  known ? call.fail(400, "must provide a valid alloc id")
        : call.fail(404, "Invalid method: the file operation must be ls, stat, cat, readat, stream or logs");
}
// Nomad's own text, by which its clients know that they need not ask again.
void enterprise(const Call& call) { call.fail(501, "Nomad Enterprise only endpoint"); }
void no_licence(const Call& call) { call.send(Response::empty(204)); }

constexpr std::string_view kChosen = "filter reverse per_page next_token prefix";
constexpr std::string_view kFiltered = "filter reverse per_page next_token";
constexpr std::string_view kOfStatuses = "include_children filter reverse per_page next_token prefix";
constexpr std::string_view kPages = "reverse per_page next_token prefix";

constexpr Route kRoutes[] = {
    {"/v1/jobs", kGet, Right::list_jobs, list_jobs, "filter reverse per_page next_token prefix meta"},
    {"/v1/jobs", kWrite, Right::submit_job, register_job, "", For::itself, In::body},
    {"/v1/jobs/health", kGet, Right::read_job, jobs_health, "prefix filter include_children", For::server},
    {"/v1/jobs/statuses", kGet, Right::read_job, job_statuses, kOfStatuses, For::server},
    {"/v1/jobs/statuses", kWrite, Right::read_job, job_statuses, kOfStatuses, For::server, In::body},
    {"/v1/jobs/parse", kWrite, Right::parse_job, parse_job, "", For::itself},
    {"/v1/validate/job", kWrite, Right::read_job, validate_job, "", For::region, In::body},
    {"/v1/job/:job", kGet, Right::read_job, job<cs::GetJob>},
    {"/v1/job/:job", kWrite, Right::submit_job, register_job, "", For::itself, In::body},
    {"/v1/job/:job",
     kDelete,
     Right::deregister_job,
     deregister_job,
     "purge global eval_priority no_shutdown_delay",
     For::region,
     In::request,
     {Right::purge_job, purges_job, "purge=true"}},
    {"/v1/job/:job/evaluate", kWrite, Right::evaluate_job, evaluate_job},
    {"/v1/job/:job/allocations", kGet, Right::read_job, list<cs::ListJobAllocs>,
     "all filter reverse per_page next_token resources task_states"},
    {"/v1/job/:job/evaluations", kGet, Right::read_job, list<cs::ListJobEvals>, kFiltered},
    {"/v1/job/:job/summary", kGet, Right::read_job, job<cs::GetJobSummary>},
    {"/v1/job/:job/versions", kGet, Right::read_job, job_versions, "diffs diff_tag diff_version filter"},
    {"/v1/job/:job/versions/:tag/tag", kWrite, Right::tag_version, tag_version, "", For::server},
    {"/v1/job/:job/versions/:tag/tag", kDelete, Right::tag_version, untag_version, "", For::server},
    {"/v1/job/:job/deployments", kGet, Right::read_job, list<cs::ListJobDeployments>,
     "all filter reverse per_page next_token"},
    {"/v1/job/:job/deployment", kGet, Right::read_job, list<cs::GetLatestDeployment>},
    {"/v1/job/:job/plan", kWrite, Right::plan_job, plan_job, "", For::itself, In::body},
    {"/v1/job/:job/dispatch", kWrite, Right::dispatch_job, dispatch_job, "", For::server},
    {"/v1/job/:job/dispatch/payload", kWrite, Right::dispatch_job, dispatch_payload, "", For::server},
    {"/v1/job/:job/periodic/force", kWrite, Right::force_periodic, force_periodic, "", For::server},
    {"/v1/job/:job/revert", kWrite, Right::revert_job, revert_job},
    {"/v1/job/:job/stable", kWrite, Right::stable_job, set_job_stability, "", For::server},
    {"/v1/job/:job/scale", kGet, Right::read_scaling, job<cs::GetJobScale>},
    {"/v1/job/:job/scale", kWrite, Right::scale_job, scale_job, "", For::server},
    {"/v1/job/:job/submission", kGet, Right::read_job, job_submission, "version"},
    {"/v1/job/:job/health", kGet, Right::read_job, job_health, "", For::server},
    {"/v1/job/:job/settle", kGet, Right::read_job, settle_job, "since", For::server},
    {"/v1/job/:job/logs", kGet, Right::read_logs, job_logs,
     "follow since until tail grep before after type group task from_index kept node", For::server},
    {"/v1/job/:job/usage", kGet, Right::read_job, job_usage, "since until all_nodes", For::server},
    {"/v1/job/:job/services", kGet, Right::read_job, job<cs::ListJobServices>, kFiltered},
    {"/v1/job/:job/actions", kGet, Right::read_job, job_actions, "filter"},
    {"/v1/job/:job/action", kGet, Right::alloc_exec, run_action,
     "action task allocID group command tty ws_handshake", For::node},
    {"/v1/deployments", kGet, Right::read_job, list<cs::ListDeployments>, kChosen},
    {"/v1/deployment/:deployment", kGet, Right::read_job, deployment, "", For::region, In::both},
    {"/v1/deployment/allocations/:deployment", kGet, Right::read_job, list<cs::ListDeploymentAllocs>,
     "filter reverse per_page next_token resources task_states", For::region, In::both},
    {"/v1/deployment/fail/:deployment", kWrite, Right::fail_deployment, fail_deployment, "", For::server},
    {"/v1/deployment/pause/:deployment", kWrite, Right::pause_deployment, pause_deployment, "", For::server},
    {"/v1/deployment/promote/:deployment", kWrite, Right::promote_deployment, promote_deployment, "",
     For::server},
    {"/v1/deployment/unblock/:deployment", kWrite, Right::unblock_deployment, unblock_deployment, "",
     For::server},
    {"/v1/deployment/allocation-health/:deployment", kWrite, Right::set_alloc_health, set_alloc_health, "",
     For::server},

    {"/v1/namespaces", kGet, Right::own, list_namespaces, kChosen, For::server},
    {"/v1/namespace", kWrite, Right::management, set_namespace, "", For::authority},
    {"/v1/namespace/:namespace", kGet, Right::see_namespace, get_namespace, "", For::server, In::path},
    {"/v1/namespace/:namespace", kWrite, Right::management, set_namespace, "", For::authority},
    {"/v1/namespace/:namespace", kDelete, Right::management, delete_namespace, "", For::authority},
    {"/v1/node/pools", kGet, Right::own, list_pools, kChosen, For::server},
    {"/v1/node/pools", kWrite, Right::pool_write, set_pool, "", For::authority, In::body},
    {"/v1/node/pool/:pool", kGet, Right::pool_read, get_pool, "", For::server, In::path},
    {"/v1/node/pool/:pool", kWrite, Right::pool_write, set_pool, "", For::authority, In::path},
    {"/v1/node/pool/:pool", kDelete, Right::pool_delete, delete_pool, "", For::authority, In::path},
    {"/v1/node/pool/:pool/nodes", kGet, Right::pool_nodes, pool_nodes,
     "filter reverse per_page next_token resources", For::server, In::path},
    {"/v1/node/pool/:pool/jobs", kGet, Right::pool_read, pool_jobs, "filter reverse per_page next_token",
     For::server, In::path},

    {"/v1/nodes", kGet, Right::node_read, list_nodes,
     "filter reverse per_page next_token prefix resources os"},
    {"/v1/nodes/use", kGet, Right::node_read, node_use},
    {"/v1/node/:node", kGet, Right::node_read, node},
    {"/v1/node/:node/allocations", kGet, Right::node_read, node_allocations, kFiltered},
    {"/v1/node/:node/evaluate", kWrite, Right::node_write, evaluate_node},
    {"/v1/node/:node/drain", kWrite, Right::node_write, drain_node, "enable"},
    {"/v1/node/:node/eligibility", kWrite, Right::node_write, set_eligibility},
    {"/v1/node/:node/purge", kWrite, Right::node_write, purge_node},

    {"/v1/allocations", kGet, Right::read_job, list_allocations,
     "filter reverse per_page next_token prefix resources task_states"},
    {"/v1/allocation/:alloc", kGet, Right::read_job, alloc},
    {"/v1/allocation/:alloc/stop", kWrite, Right::alloc_lifecycle, stop_allocation,
     "no_shutdown_delay reschedule"},
    {"/v1/allocation/:alloc/services", kGet, Right::read_job, alloc_services, kFiltered, For::region,
     In::both},
    {"/v1/allocation/:alloc/checks", kGet, Right::read_job, allocation_checks, "", For::node},
    {"/v1/evaluations", kGet, Right::read_job, list<cs::ListEvals>,
     "filter reverse per_page next_token prefix job status"},
    {"/v1/evaluations", kDelete, Right::management, delete_evaluations, "", For::server},
    {"/v1/evaluations/count", kGet, Right::read_job, count_evaluations, "filter prefix job status"},
    {"/v1/evaluation/:eval", kGet, Right::read_job, evaluation, "related", For::region, In::both},
    {"/v1/evaluation/:eval/allocations", kGet, Right::read_job, list<cs::ListEvalAllocs>,
     "filter reverse per_page next_token resources task_states", For::region, In::both},
    {"/v1/services", kGet, Right::read_service, list<cs::ListServices>,
     "filter per_page next_token prefix reverse"},
    {"/v1/service/:service", kGet, Right::read_service, service,
     "choose passing filter reverse per_page next_token"},
    {"/v1/service/:service", kDelete, Right::delete_service, delete_service},
    {"/v1/scaling/policies", kGet, Right::list_scaling_policies, scaling_policies,
     "job type filter reverse per_page next_token prefix", For::server},
    {"/v1/scaling/policy/:policy", kGet, Right::read_scaling_policy, scaling_policy, "", For::server},
    {"/v1/vars", kGet, Right::variables_list, variables, kChosen, For::server},
    {"/v1/var/:path", kGet, Right::variables_read, variable, "", For::server},
    {"/v1/var/:path", kWrite, Right::variables_write, set_variable,
     "cas lock-acquire lock-renew lock-release", For::server},
    {"/v1/var/:path", kDelete, Right::variables_destroy, delete_variable, "cas", For::server},
    {"/v1/volumes",
     kGet,
     Right::csi_list,
     list_volumes,
     "type plugin_id node_id node_pool filter reverse per_page next_token prefix",
     For::server,
     In::request,
     {Right::host_volume_read, lists_host_volumes, "type=host"}},
    {"/v1/volumes/external", kGet, Right::csi_list, list_external_volumes, "plugin_id per_page next_token",
     For::server},
    {"/v1/volumes/snapshot", kGet, Right::csi_list, list_volume_snapshots, "plugin_id per_page next_token",
     For::server},
    {"/v1/volumes/snapshot", kWrite, Right::csi_manage, create_volume_snapshots, "", For::server},
    {"/v1/volumes/snapshot", kDelete, Right::csi_manage, delete_volume_snapshot, "plugin_id snapshot_id",
     For::server},
    {"/v1/volume/csi/:volume", kGet, Right::csi_read, read_volume, "", For::server},
    {"/v1/volume/csi/:volume", kWrite, Right::csi_manage, register_volume, "", For::server, In::body},
    {"/v1/volume/csi/:volume", kDelete, Right::csi_write, deregister_volume, "force", For::server},
    {"/v1/volume/csi/:volume/create", kWrite, Right::csi_manage, create_volume, "", For::server, In::body},
    {"/v1/volume/csi/:volume/delete", kDelete, Right::csi_manage, delete_volume, "", For::server},
    {"/v1/volume/csi/:volume/detach", kDelete, Right::csi_detach, detach_volume, "node", For::server},
    {"/v1/plugins", kGet, Right::plugin_list, list_plugins, "type filter reverse per_page next_token prefix",
     For::server},
    {"/v1/plugin/csi/:plugin", kGet, Right::plugin_read, read_plugin, "", For::server},
    {"/v1/search", kWrite, Right::own, search, "", For::server},
    {"/v1/search/fuzzy", kWrite, Right::own, search_fuzzy, "", For::server},

    {"/v1/client/fs/:alloc", kAny, Right::read_fs, no_such_file_call, "", For::node},
    {"/v1/client/fs/ls/:alloc", kGet, Right::read_fs, list_files, "path", For::node},
    {"/v1/client/fs/stat/:alloc", kGet, Right::read_fs, stat_file, "path", For::node},
    {"/v1/client/fs/cat/:alloc", kGet, Right::read_fs, cat_file, "path", For::node},
    {"/v1/client/fs/readat/:alloc", kGet, Right::read_fs, read_file_at, "path offset limit origin",
     For::node},
    {"/v1/client/fs/stream/:alloc", kGet, Right::read_fs, follow_file, "path offset origin follow",
     For::node},
    {"/v1/client/job/:job/logs", kGet, Right::read_logs, node_job_logs,
     "node_id follow since until tail grep before after type group task from_index kept", For::node},
    {"/v1/client/fs/logs/:alloc", kGet, Right::read_logs, task_logs, "task type offset origin follow plain",
     For::node},
    {"/v1/usage", kGet, Right::history, cluster_usage, "since until only_routes", For::server},
    {"/v1/client/usage", kGet, Right::history, node_usage, "node_id since until job points only_routes",
     For::node},
    {"/v1/client/allocation/:alloc", kAny, Right::read_job, not_there, "", For::node},
    {"/v1/client/allocation/:alloc/stats", kGet, Right::read_job, allocation_stats, "task history",
     For::node},
    {"/v1/client/allocation/:alloc/counters", kGet, Right::read_job, allocation_counters, "", For::node},
    {"/v1/client/allocation/:alloc/processes", kGet, Right::alloc_exec, allocation_processes, "", For::node},
    {"/v1/client/allocation/:alloc/checks", kGet, Right::read_job, allocation_checks, "", For::node},
    {"/v1/client/allocation/:alloc/attachments", kGet, Right::read_job, allocation_attachments, "",
     For::node},
    {"/v1/client/allocation/:alloc/restart", kWrite, Right::alloc_lifecycle, restart_tasks, "", For::node},
    {"/v1/client/allocation/:alloc/signal", kWrite, Right::alloc_lifecycle, signal_tasks, "", For::node},
    {"/v1/client/allocation/:alloc/exec", kGet, Right::alloc_exec, exec_in_task,
     "task command tty user workdir env entrypoint detach ws_handshake", For::node},
    {"/v1/client/allocation/:alloc/port-forward", kGet, Right::alloc_exec, forward_port,
     "task port ws_handshake", For::node},
    {"/v1/client/allocation/:alloc/snapshot", kGet, Right::none, alloc_snapshot, "", For::node},
    {"/v1/client/allocation/:alloc/gc", kGet | kPut, Right::gc_allocation, collect_allocation, "", For::node},
    {"/v1/client/copy/:copy", kPut, Right::none, serve_copy, "", For::node},
    {"/v1/client/stats", kGet, Right::node_read, client_stats, "node_id", For::node},
    {"/v1/client/identity", kGet, Right::node_read, read_node_identity, "node_id", For::node},
    {"/v1/client/identity/renew", kWrite, Right::node_write, renew_node_identity, "node_id", For::node},
    {"/v1/client/metadata", kGet, Right::node_read, read_node_meta, "node_id", For::node},
    {"/v1/client/metadata", kWrite, Right::node_write, change_node_meta, "node_id", For::node},
    {"/v1/client/volume/seed", kWrite, Right::submit_job, preview_volume_seed, "node_id", For::node},
    {"/v1/client/volume/size", kGet, Right::host_volume_read, measure_host_volume, "node_id name", For::node},
    {"/v1/client/images", kGet, Right::node_read, list_node_images, "node_id", For::node},
    {"/v1/client/images/prune", kWrite, Right::node_write, prune_node_images, "node_id", For::node},
    {"/v1/client/gc", kGet | kPut, Right::node_write, client_gc, "node_id", For::node},

    {"/v1/metrics", kGet, Right::none, metrics, "format", For::agent},
    {"/v1/agent/self", kGet, Right::agent_read, agent_self, "", For::agent},
    {"/v1/agent/health", kGet, Right::none, agent_health, "type*", For::agent},
    {"/v1/agent/members", kGet, Right::node_read, agent_members, "", For::itself},
    {"/v1/agent/servers", kGet, Right::agent_read, agent_servers, "", For::agent},
    {"/v1/agent/servers", kWrite, Right::agent_write, set_agent_servers, "address*", For::agent},
    {"/v1/agent/join", kWrite, Right::agent_write, agent_join, "address*", For::agent},
    {"/v1/agent/force-leave", kWrite, Right::agent_write, agent_force_leave, "node prune", For::agent},
    {"/v1/agent/reload", kWrite, Right::agent_write, agent_reload, "", For::agent},
    {"/v1/agent/monitor", kGet, Right::agent_read, agent_monitor,
     "log_level log_json plain node_id server_id", For::agent},
    {"/v1/agent/monitor/export", kGet, Right::agent_read, export_log,
     "on_disk service_name logs_since follow plain node_id server_id", For::agent},
    {"/v1/agent/host", kGet, Right::agent_read, agent_host, "node_id server_id", For::agent},
    {"/v1/agent/diagnosis", kGet, Right::agent_read, agent_diagnosis, "node_id server_id", For::agent},
    {"/v1/agent/schedulers", kGet, Right::agent_read, agent_schedulers, "", For::agent},
    {"/v1/agent/schedulers/config", kGet, Right::agent_read, schedulers_config, "", For::agent},
    {"/v1/agent/schedulers/config", kWrite, Right::agent_write, set_schedulers_config, "", For::agent},
    {"/v1/agent/pprof/:profile", kGet, Right::agent_write, agent_profile,
     "seconds debug gc node_id server_id", For::agent},
    {"/v1/agent/keyring/list", kGet, Right::cluster_key, list_keys, "", For::agent},
    {"/v1/agent/keyring/install", kWrite, Right::cluster_key, change_keys, "", For::agent},
    {"/v1/agent/keyring/use", kWrite, Right::cluster_key, change_keys, "", For::agent},
    {"/v1/agent/keyring/remove", kWrite, Right::cluster_key, change_keys, "", For::agent},
    {"/v1/agent/keyring/:operation", kAny, Right::none, not_there, "", For::agent},

    {"/v1/procedures", kGet, Right::own, list_procedures, "", For::server},
    {"/v1/procedure/:procedure", kGet, Right::own, read_procedure, "", For::server},
    {"/v1/procedure/:procedure", kDelete, Right::cancel_procedure, cancel_procedure, "", For::server},
    {"/v1/problems", kGet, Right::own, list_problems, "", For::server},
    {"/v1/settle", kGet, Right::operator_read, settle_cluster, "since", For::server},

    {"/v1/status/leader", kGet, Right::none, status_leader},
    {"/v1/status/peers", kGet, Right::none, status_peers},
    {"/v1/regions", kGet, Right::none, regions, "", For::itself},
    {"/v1/event/stream", kGet, Right::own, event_stream, "topic*", For::server},

    {"/v1/acl/bootstrap", kWrite, Right::none, bootstrap_acl, "", For::authority},
    {"/v1/acl/enforcement", kDelete, Right::management, stop_enforcing_acls, "", For::server},
    {"/v1/acl/policies", kGet, Right::own, list_policies, "prefix filter reverse per_page next_token",
     For::server},
    {"/v1/acl/policy/self", kGet, Right::token, list_policies, kChosen, For::server},
    {"/v1/acl/policy/:policy", kGet, Right::own, get_policy, "", For::server},
    {"/v1/acl/policy/:policy", kWrite, Right::management, set_policy, "", For::authority},
    {"/v1/acl/policy/:policy", kDelete, Right::management, delete_policy, "", For::authority},
    {"/v1/acl/tokens", kGet, Right::management, list_tokens,
     "prefix filter reverse per_page next_token global", For::server},
    {"/v1/acl/token", kWrite, Right::management, set_token, "", For::server},
    {"/v1/acl/token/self", kGet, Right::own, get_own_token, "", For::server},
    {"/v1/acl/token/onetime", kWrite, Right::token, make_one_time_token, "", For::server},
    {"/v1/acl/token/onetime/exchange", kWrite, Right::none, exchange_one_time_token, "", For::server},
    {"/v1/acl/token/:accessor", kGet, Right::own, get_token, "", For::server},
    {"/v1/acl/token/:accessor", kWrite, Right::management, set_token, "", For::server},
    {"/v1/acl/token/:accessor", kDelete, Right::management, delete_token, "", For::server},
    {"/v1/acl/roles", kGet, Right::own, list_roles, "prefix filter reverse per_page next_token", For::server},
    {"/v1/acl/role", kWrite, Right::management, set_role, "", For::authority},
    {"/v1/acl/role/name/:role", kGet, Right::own, get_role_by_name, "", For::server},
    {"/v1/acl/role/:role", kGet, Right::own, get_role, "", For::server},
    {"/v1/acl/role/:role", kWrite, Right::management, set_role, "", For::authority},
    {"/v1/acl/role/:role", kDelete, Right::management, delete_role, "", For::authority},
    {"/v1/acl/auth-methods", kGet, Right::none, list_auth_methods, kChosen, For::server},
    {"/v1/acl/auth-method", kWrite, Right::management, set_auth_method, "", For::authority},
    {"/v1/acl/auth-method/:method", kGet, Right::management, get_auth_method, "", For::server},
    {"/v1/acl/auth-method/:method", kWrite, Right::management, set_auth_method, "", For::authority},
    {"/v1/acl/auth-method/:method", kDelete, Right::management, delete_auth_method, "", For::authority},
    {"/v1/acl/binding-rules", kGet, Right::management, list_binding_rules, kChosen, For::server},
    {"/v1/acl/binding-rule", kWrite, Right::management, set_binding_rule, "", For::authority},
    {"/v1/acl/binding-rule/:rule", kGet, Right::management, get_binding_rule, "", For::server},
    {"/v1/acl/binding-rule/:rule", kWrite, Right::management, set_binding_rule, "", For::authority},
    {"/v1/acl/binding-rule/:rule", kDelete, Right::management, delete_binding_rule, "", For::authority},
    {"/v1/acl/identity/client-introduction-token", kWrite, Right::node_write, introduce_node, "",
     For::server},
    {"/v1/acl/login", kWrite, Right::none, log_in, "", For::server},
    {"/v1/acl/oidc/auth-url", kWrite, Right::none, begin_oidc_login, "", For::server},
    {"/v1/acl/oidc/complete-auth", kWrite, Right::none, complete_oidc_login, "", For::server},

    {"/v1/operator/autopilot/configuration", kGet, Right::operator_read, autopilot_configuration, "",
     For::server},
    {"/v1/operator/autopilot/configuration", kPut, Right::operator_write, set_autopilot_configuration, "cas",
     For::server},
    {"/v1/operator/autopilot/health", kGet, Right::operator_read, autopilot_health, "", For::server},
    {"/v1/operator/license", kGet, Right::none, no_licence},
    {"/v1/operator/license", kWrite, Right::none, enterprise},
    {"/v1/operator/utilization", kWrite, Right::none, enterprise},
    {"/v1/client/allocation/:alloc/pause", kAny, Right::none, enterprise, "task"},
    {"/v1/quotas", kGet, Right::none, enterprise, kPages},
    {"/v1/quota", kWrite, Right::none, enterprise},
    {"/v1/quota/:quota", kAny, Right::none, enterprise},
    {"/v1/quota-usages", kGet, Right::none, enterprise, kPages},
    {"/v1/sentinel/policies", kGet, Right::none, enterprise, kPages},
    {"/v1/sentinel/policy/:policy", kAny, Right::none, enterprise},
    {"/v1/recommendations", kGet, Right::none, enterprise, "prefix job group"},
    {"/v1/recommendations/apply", kWrite, Right::none, enterprise},
    {"/v1/recommendation", kWrite, Right::none, enterprise},
    {"/v1/recommendation/:recommendation", kAny, Right::none, enterprise},
    {"/v1/operator/upgrade-check/vault-workload-identity", kGet, Right::operator_read,
     check_vault_identities},
    {"/v1/operator/raft/configuration", kGet, Right::management, raft_configuration, "", For::server},
    {"/v1/operator/raft/peer", kDelete, Right::management, remove_raft_peer, "id address", For::server},
    {"/v1/operator/raft/transfer-leadership", kWrite, Right::management, transfer_leadership, "id address",
     For::server},
    {"/v1/operator/scheduler/configuration", kGet, Right::operator_read, get_scheduler_config, "",
     For::server},
    {"/v1/operator/scheduler/configuration", kWrite, Right::operator_write, set_scheduler_config, "cas",
     For::server},
    {"/v1/operator/keyring/keys", kGet, Right::keyring_read, list<cs::ListRootKeys>, "filter"},
    {"/v1/operator/keyring/rotate", kWrite, Right::keyring_rotate, rotate_root_key, "full publish_time"},
    {"/v1/operator/keyring/key/:key", kDelete, Right::keyring_delete, remove_root_key, "force"},
    {"/.well-known/jwks.json", kGet, Right::none, public_keys},
    {"/.well-known/openid-configuration", kGet, Right::none, openid_configuration, "", For::itself},
    {"/v1/operator/log", kGet, Right::management, operator_log, "from follow type"},
    {"/v1/operator/replay", kGet, Right::management, operator_replay, "verify_after", For::server},
    {"/v1/history", kGet, Right::history, history_reach, "", For::server},
    {"/v1/history/changes", kGet, Right::history, history_changes, "since per_page", For::server},
    {"/v1/history/changes/:object", kGet, Right::history, history_changes, "since per_page", For::server},
    {"/v1/history/why/:object", kGet, Right::history, history_why, "", For::server},
    {"/v1/history/diff", kGet, Right::history, history_diff, "since", For::server},
    {"/v1/operator/snapshot", kGet, Right::snapshot_save, save_snapshot},
    {"/v1/operator/snapshot", kWrite, Right::management, restore_snapshot, "without_keys takeover trial"},
    {"/v1/operator/snapshot/plan", kWrite, Right::management, plan_snapshot_restore},
    {"/v1/operator/sql", kWrite, Right::management, operator_sql, "timeout", For::server},
    {"/v1/operator/simulate", kWrite, Right::operator_read, simulate},
    {"/v1/system/rebalance", kGet, Right::operator_read, plan_rebalance, "max"},
    {"/v1/system/rebalance", kWrite, Right::operator_write, apply_rebalance, "max", For::server},
    {"/v1/system/gc", kPut, Right::management, system_gc},
    {"/v1/system/reconcile/summaries", kPut, Right::management, reconcile_summaries},

    {discovery::kRendezvousPath, kWrite, Right::none, visit_rendezvous, "", For::agent},
    {discovery::kRendezvousPath, kDelete, Right::none, leave_rendezvous, "infrastructure address",
     For::agent},
};

}  // namespace

std::span<const Route> all_routes() {
  static const auto all = [] {
    std::vector<Route> out(std::begin(kRoutes), std::end(kRoutes));
    for (const auto* table : feature_tables(&Feature::http))
      for (const auto& route : table->routes) out.push_back(route);
    return out;
  }();
  return all;
}

bool only_refuses(const Route& route) {
  return route.handle == not_there || route.handle == no_such_file_call || route.handle == enterprise;
}

}  // namespace agent::http
