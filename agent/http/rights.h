// SPDX-License-Identifier: MPL-2.0
// Who is asking, and the rights that routes need. Every route states its right (routes.cpp), every call knows
// its asker, and may() is the only place that decides. In a cluster without ACLs everything is allowed.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/acl/identity.h"
#include "core/model/access/variable.h"

namespace core::model {
struct Job;
}

namespace agent::http {

enum class Right {
  unstated,  // a mistake in the table
  none,      // public: who leads, whether the agent is healthy
  own,       // any valid token; the handler limits what it shows
  token,     // as `own`, but not for requests without a token
  history,   // to read jobs in some namespace, or nodes
  // In a namespace: that of the request, of the object or of the job.
  list_jobs,
  parse_job,
  read_job,
  submit_job,
  deregister_job,
  purge_job,
  evaluate_job,
  plan_job,
  revert_job,
  stable_job,
  tag_version,
  force_periodic,
  fail_deployment,
  pause_deployment,
  promote_deployment,
  unblock_deployment,
  set_alloc_health,
  dispatch_job,
  scale_job,
  read_scaling,
  list_scaling_policies,
  read_scaling_policy,
  gc_allocation,
  read_service,
  delete_service,
  alloc_lifecycle,
  alloc_exec,
  read_fs,
  read_logs,
  see_namespace,
  csi_list,
  csi_read,
  csi_write,
  csi_manage,  // csi_write, and plugin_read
  csi_detach,  // to mount volumes, and plugin_read
  host_volume_read,
  host_volume_create,
  host_volume_register,
  host_volume_delete,
  cancel_procedure,  // of any kind; the handler requires the right for the procedure's kind
  // In the whole cluster.
  plugin_list,
  plugin_read,
  node_read,
  node_write,
  agent_read,
  agent_write,
  operator_read,
  operator_write,
  snapshot_save,
  keyring_read,
  keyring_rotate,
  keyring_delete,
  pool_read,
  pool_nodes,  // pool_read, and node_read
  pool_write,
  pool_delete,
  management,   // only for management tokens
  cluster_key,  // the keys that protect the cluster itself
  // By path.
  variables_list,
  variables_read,
  variables_write,
  variables_destroy,
};
constexpr std::array<std::string_view, 67> words(Right) {
  return {"",
          "none",
          "own",
          "token",
          "history",
          "list-jobs",
          "parse-job",
          "read-job",
          "submit-job",
          "deregister-job",
          "purge-job",
          "evaluate-job",
          "plan-job",
          "revert-job",
          "stable-job",
          "tag-job-version",
          "force-periodic-job",
          "fail-deployment",
          "pause-deployment",
          "promote-deployment",
          "unblock-deployment",
          "set-alloc-health-deployment",
          "dispatch-job",
          "scale-job",
          "read-job-scaling",
          "list-scaling-policies",
          "read-scaling-policy",
          "gc-allocation",
          "read-service",
          "delete-service-registration",
          "alloc-lifecycle",
          "alloc-exec",
          "read-fs",
          "read-logs",
          "see-namespace",
          "csi-list-volume",
          "csi-read-volume",
          "csi-write-volume",
          "csi-write-volume, plugin:read",
          "csi-mount-volume, plugin:read",
          "host-volume-read",
          "host-volume-create",
          "host-volume-register",
          "host-volume-delete",
          "cancel-procedure",
          "plugin:list",
          "plugin:read",
          "node:read",
          "node:write",
          "agent:read",
          "agent:write",
          "operator:read",
          "operator:write",
          "operator:snapshot-save",
          "operator:keyring-read",
          "operator:keyring-rotate",
          "operator:keyring-delete",
          "node-pool:read",
          "node-pool:read, node:read",
          "node-pool:write",
          "node-pool:delete",
          "management",
          "cluster-key",
          "variables:list",
          "variables:read",
          "variables:write",
          "variables:destroy"};
}

// The capabilities that grant the right; one of them is enough. 0: the right does not depend on a namespace.
constexpr core::acl::Capabilities capabilities_of(Right right) {
  using core::acl::Capability;
  const auto submit_or = [](Capability other) { return bit(Capability::submit_job) | bit(other); };
  switch (right) {
    case Right::list_jobs:
      return bit(Capability::list_jobs);
    case Right::parse_job:
      return submit_or(Capability::parse_job);
    case Right::list_scaling_policies:
      return bit(Capability::list_scaling_policies);
    case Right::read_scaling_policy:
      return bit(Capability::read_scaling_policy);
    case Right::read_job:
    case Right::read_service:
      return bit(Capability::read_job);
    case Right::submit_job:
      return submit_or(Capability::register_job);
    case Right::deregister_job:
      return submit_or(Capability::deregister_job) | bit(Capability::purge_job);
    case Right::purge_job:
      return submit_or(Capability::purge_job);
    case Right::evaluate_job:
      return submit_or(Capability::evaluate_job);
    case Right::plan_job:
      return submit_or(Capability::plan_job);
    case Right::revert_job:
      return submit_or(Capability::revert_job);
    case Right::stable_job:
      return submit_or(Capability::stable_job);
    case Right::tag_version:
      return submit_or(Capability::tag_job_version);
    case Right::force_periodic:
      return submit_or(Capability::force_periodic_job) | bit(Capability::dispatch_job);
    case Right::fail_deployment:
      return submit_or(Capability::fail_deployment);
    case Right::pause_deployment:
      return submit_or(Capability::pause_deployment);
    case Right::promote_deployment:
      return submit_or(Capability::promote_deployment);
    case Right::unblock_deployment:
      return submit_or(Capability::unblock_deployment);
    case Right::set_alloc_health:
      return submit_or(Capability::set_alloc_health_deployment);
    case Right::dispatch_job:
      return bit(Capability::dispatch_job);
    case Right::scale_job:
      return submit_or(Capability::scale_job);
    case Right::read_scaling:
      return bit(Capability::read_job_scaling) | bit(Capability::read_job);
    case Right::gc_allocation:
      return submit_or(Capability::gc_allocation);
    case Right::delete_service:
      return submit_or(Capability::delete_service_registration);
    case Right::alloc_lifecycle:
      return bit(Capability::alloc_lifecycle);
    case Right::alloc_exec:
      return bit(Capability::alloc_exec);
    case Right::read_fs:
      return bit(Capability::read_fs);
    case Right::read_logs:
      return bit(Capability::read_logs) | bit(Capability::read_fs);
    case Right::see_namespace:
      return ~core::acl::Capabilities{0};
    case Right::csi_list:
      return bit(Capability::csi_list_volume) | bit(Capability::csi_read_volume) |
             bit(Capability::csi_mount_volume) | bit(Capability::list_jobs);
    case Right::csi_read:
      return bit(Capability::csi_read_volume) | bit(Capability::csi_mount_volume) | bit(Capability::read_job);
    case Right::csi_write:
    case Right::csi_manage:
      return bit(Capability::csi_write_volume);
    case Right::csi_detach:
      return bit(Capability::csi_mount_volume);
    case Right::host_volume_read:
      return bit(Capability::host_volume_read) | capabilities_of(Right::host_volume_create);
    case Right::host_volume_create:
      return bit(Capability::host_volume_create) | capabilities_of(Right::host_volume_register);
    case Right::host_volume_register:
      return bit(Capability::host_volume_register) | bit(Capability::host_volume_write);
    case Right::host_volume_delete:
      return bit(Capability::host_volume_delete) | bit(Capability::host_volume_write);
    case Right::cancel_procedure:
      return capabilities_of(Right::host_volume_delete) | capabilities_of(Right::submit_job);
    default:
      return 0;
  }
}

// Whether somebody with this right can change something, or read secrets that allow it.
constexpr bool harmful(Right right) {
  switch (right) {
    case Right::submit_job:
    case Right::deregister_job:
    case Right::evaluate_job:
    case Right::revert_job:
    case Right::stable_job:
    case Right::tag_version:
    case Right::force_periodic:
    case Right::purge_job:
    case Right::fail_deployment:
    case Right::pause_deployment:
    case Right::promote_deployment:
    case Right::unblock_deployment:
    case Right::set_alloc_health:
    case Right::dispatch_job:
    case Right::scale_job:
    case Right::gc_allocation:
    case Right::delete_service:
    case Right::alloc_lifecycle:
    case Right::alloc_exec:
    case Right::node_write:
    case Right::agent_write:
    case Right::operator_write:
    case Right::pool_write:
    case Right::pool_delete:
    case Right::management:
    case Right::variables_read:
    case Right::variables_list:
    case Right::variables_write:
    case Right::variables_destroy:
    case Right::snapshot_save:
    case Right::keyring_rotate:
    case Right::keyring_delete:
    case Right::csi_manage:
    case Right::csi_detach:
    case Right::csi_write:
    case Right::host_volume_create:
    case Right::host_volume_register:
    case Right::host_volume_delete:
    case Right::cancel_procedure:
    case Right::cluster_key:
      return true;
    default:
      return false;
  }
}

struct Asker {
  std::string token;                     // the secret in the request; empty: none
  core::acl::IdentityPtr identity = {};  // null: ACLs are disabled
  bool manages() const { return identity != nullptr && identity->rights.manages(); }
  // May see and do everything.
  bool free() const { return identity == nullptr || manages(); }
};

// `where`: the namespace or the node pool concerned; "*": all that the asker may see.
bool may(const Asker& asker, Right right, std::string_view where);
// `right`: one of those by path.
bool may_variable(const Asker& asker, const core::model::VariableKey& key, Right right);
// Whether a list of all namespaces shows the objects of this one.
bool may_list(const Asker& asker, Right right, std::string_view ns);
// Whether the asker may run the job, beyond submitting jobs: volumes, and tasks that provide storage plugins,
// need rights of their own.
bool may_mount(const Asker& asker, const core::model::Job& job);
// The right as a refusal names it, such as `the capability read-job in namespace "apps"`. `where` is as for
// may(), and must come from the request: the namespace of a stored object may be unknown to the asker.
std::string describe(Right right, std::string_view where);
// The same for the namespace of a stored object, which is not named. `object`: "allocation", for example.
std::string describe_for_object(Right right, std::string_view object);
// The error for a 403. It says what the request needs, and whether the request had no token. Nomad's clients
// look for the words "Permission denied" at its start.
core::Error permission_denied(const Asker& asker, std::string_view needed);
// A filter (core/filter) for the variables that the asker may list. REQUIRES: !asker.free().
std::string listable_variables_filter(const Asker& asker);

}  // namespace agent::http
