// SPDX-License-Identifier: MPL-2.0
// Who is asking, and which right a route needs. Every route states its right (routes.cpp), every call knows
// its asker, and may() is the only place that decides. Without `acl.enabled` everything is allowed.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "core/acl/identity.h"
#include "core/model/variable.h"

namespace agent::http {

enum class Right {
  unstated,  // a mistake in the table
  none,      // public: who leads, whether the agent is healthy
  own,       // any valid token; the handler limits what it shows
  // In a namespace: that of the request, of the object or of the job.
  list_jobs,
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
  volume_list,  // of volumes of any type; the handler checks the right for the one asked for
  host_volume_read,
  host_volume_create,
  host_volume_register,
  host_volume_delete,
  // In the whole cluster.
  plugin_list,
  plugin_read,
  node_read,
  node_write,
  agent_read,
  agent_write,
  operator_read,
  operator_write,
  pool_read,
  pool_write,
  pool_delete,
  management,   // only for management tokens
  cluster_key,  // the keys that protect the cluster itself
  variables_read,
  variables_write,  // by path
};
constexpr std::array<std::string_view, 53> words(Right) {
  return {"",
          "none",
          "own",
          "list-jobs",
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
          "volume-list",
          "host-volume-read",
          "host-volume-create",
          "host-volume-register",
          "host-volume-delete",
          "plugin:list",
          "plugin:read",
          "node:read",
          "node:write",
          "agent:read",
          "agent:write",
          "operator:read",
          "operator:write",
          "node-pool:read",
          "node-pool:write",
          "node-pool:delete",
          "management",
          "cluster-key",
          "variables:read",
          "variables:write"};
}

// The capabilities that grant the right; one of them is enough. 0: the right does not depend on a namespace.
constexpr core::acl::Capabilities capabilities_of(Right right) {
  using core::acl::Capability;
  const auto submit_or = [](Capability other) { return bit(Capability::submit_job) | bit(other); };
  switch (right) {
    case Right::list_jobs:
      return bit(Capability::list_jobs);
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
      return bit(Capability::csi_read_volume) | bit(Capability::csi_mount_volume);
    case Right::csi_write:
      return bit(Capability::csi_write_volume);
    case Right::volume_list:
      return capabilities_of(Right::csi_list) | capabilities_of(Right::host_volume_read);
    case Right::host_volume_read:
      return bit(Capability::host_volume_read) | capabilities_of(Right::host_volume_create);
    case Right::host_volume_create:
      return bit(Capability::host_volume_create) | capabilities_of(Right::host_volume_register);
    case Right::host_volume_register:
      return bit(Capability::host_volume_register) | bit(Capability::host_volume_write);
    case Right::host_volume_delete:
      return bit(Capability::host_volume_delete) | bit(Capability::host_volume_write);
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
    case Right::variables_write:
    case Right::csi_write:
    case Right::host_volume_create:
    case Right::host_volume_register:
    case Right::host_volume_delete:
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
bool may_variable(const Asker& asker, const core::model::VariableKey& key, core::acl::VariableAct act);

}  // namespace agent::http
