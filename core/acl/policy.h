// SPDX-License-Identifier: MPL-2.0
// Parses the text of a policy (HCL, or the same as JSON). Unknown keys are errors, so that a misspelt rule is
// not silently ignored. The JSON of a Policy is the API's RulesJSON.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"

namespace core::acl {

// The capabilities that a policy may grant in a namespace.
enum class Capability : std::uint8_t {
  deny,
  list_jobs,
  parse_job,
  read_job,
  submit_job,
  dispatch_job,
  read_logs,
  read_fs,
  alloc_exec,
  alloc_node_exec,
  alloc_lifecycle,
  sentinel_override,
  csi_register_plugin,
  csi_write_volume,
  csi_read_volume,
  csi_list_volume,
  csi_mount_volume,
  list_scaling_policies,
  read_scaling_policy,
  read_job_scaling,
  scale_job,
  submit_recommendation,
  host_volume_create,
  host_volume_register,
  host_volume_read,
  host_volume_write,
  host_volume_delete,
  register_job,
  revert_job,
  deregister_job,
  purge_job,
  evaluate_job,
  plan_job,
  tag_job_version,
  stable_job,
  force_periodic_job,
  fail_deployment,
  pause_deployment,
  promote_deployment,
  unblock_deployment,
  cancel_deployment,
  set_alloc_health_deployment,
  gc_allocation,
  pause_allocation,
  delete_service_registration
};
constexpr std::array<std::string_view, 45> words(Capability) {
  return {"deny",
          "list-jobs",
          "parse-job",
          "read-job",
          "submit-job",
          "dispatch-job",
          "read-logs",
          "read-fs",
          "alloc-exec",
          "alloc-node-exec",
          "alloc-lifecycle",
          "sentinel-override",
          "csi-register-plugin",
          "csi-write-volume",
          "csi-read-volume",
          "csi-list-volume",
          "csi-mount-volume",
          "list-scaling-policies",
          "read-scaling-policy",
          "read-job-scaling",
          "scale-job",
          "submit-recommendation",
          "host-volume-create",
          "host-volume-register",
          "host-volume-read",
          "host-volume-write",
          "host-volume-delete",
          "register-job",
          "revert-job",
          "deregister-job",
          "purge-job",
          "evaluate-job",
          "plan-job",
          "tag-job-version",
          "stable-job",
          "force-periodic-job",
          "fail-deployment",
          "pause-deployment",
          "promote-deployment",
          "unblock-deployment",
          "cancel-deployment",
          "set-alloc-health-deployment",
          "gc-allocation",
          "pause-allocation",
          "delete-service-registration"};
}
using Capabilities = std::uint64_t;  // a set: one bit each
static_assert(words(Capability{}).size() <= 64);
constexpr Capabilities bit(Capability capability) {
  return Capabilities{1} << static_cast<unsigned>(capability);
}

enum class VariableAct : std::uint8_t { deny, list, read, write, destroy };
constexpr std::array<std::string_view, 5> words(VariableAct) {
  return {"deny", "list", "read", "write", "destroy"};
}

using Words = std::vector<std::string>;

struct VariableRule {
  std::string path;  // may contain '*'
  Words capabilities;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PathSpec", &VariableRule::path);
    visit("Capabilities", &VariableRule::capabilities);
  }
};
struct VariableRules {
  std::vector<VariableRule> paths;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Paths", &VariableRules::paths);
  }
};

// A rule for the namespaces, node pools or host volumes that match `name`, in which '*' matches any text.
// `capabilities` includes those that `policy` stands for.
struct NamedRule {
  std::string name, policy;
  Words capabilities;
  std::optional<VariableRules> variables;  // only in rules for namespaces
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &NamedRule::name);
    visit("Policy", &NamedRule::policy);
    visit("Capabilities", &NamedRule::capabilities);
    visit("Variables", &NamedRule::variables);
  }
};
struct LevelRule {
  std::string policy;  // "deny", "read", "write"; for plugins also "list"
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Policy", &LevelRule::policy);
  }
};

// The capabilities that a policy may grant in its `operator` block.
enum class OperatorAct : std::uint8_t {
  deny,
  snapshot_save,
  license_read,
  keyring_read,
  keyring_rotate,
  keyring_delete
};
constexpr std::array<std::string_view, 6> words(OperatorAct) {
  return {"deny", "snapshot-save", "license-read", "keyring-read", "keyring-rotate", "keyring-delete"};
}
struct OperatorRule {
  std::string policy;  // may be empty
  Words capabilities;  // includes those that `policy` stands for
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Policy", &OperatorRule::policy);
    visit("Capabilities", &OperatorRule::capabilities);
  }
};

struct Policy {
  std::vector<NamedRule> namespaces, node_pools, host_volumes;
  std::optional<LevelRule> agent, node, quota, plugin;
  std::optional<OperatorRule> operators;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespaces", &Policy::namespaces);
    visit("NodePools", &Policy::node_pools);
    visit("HostVolumes", &Policy::host_volumes);
    visit("Agent", &Policy::agent);
    visit("Node", &Policy::node);
    visit("Operator", &Policy::operators);
    visit("Quota", &Policy::quota);
    visit("Plugin", &Policy::plugin);
  }
};

// Errc::invalid, with the place and the reason.
Result<Policy> parse_policy(std::string_view text);

}  // namespace core::acl
