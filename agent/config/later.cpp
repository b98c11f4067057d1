// SPDX-License-Identifier: MPL-2.0
#include "agent/config/later.h"

namespace agent::config {
namespace {

enum class Missed { harmless, relied_on };

struct Later {
  std::string_view block, name, since;
  Missed missed = Missed::harmless;
};

constexpr auto kReliedOn = Missed::relied_on;

constexpr Later kLater[] = {
    {"", "eventlog", "1.10"},
    {"", "log_include_location", "1.6"},
    {"", "reporting", "1.7"},
    {"", "rpc", "1.10"},
    {"acl", "role_ttl", "1.4"},
    {"client", "alloc_mounts_dir", "1.8"},
    {"client", "common_plugin_dir", "1.11"},
    {"client", "cpu_disable_dmidecode", "1.9"},
    {"client", "default_ineligible", "2.0", kReliedOn},
    {"client", "disk_free_mb", "1.5"},
    {"client", "disk_total_mb", "1.5"},
    {"client", "fingerprint", "1.11"},
    {"client", "gc_volumes_on_node_gc", "1.10"},
    {"client", "log_file", "1.10"},
    {"client", "node_max_allocs", "1.10", kReliedOn},
    {"client", "nomad_service_discovery", "1.3"},
    {"client", "preferred_address_family", "1.8"},
    {"client", "users", "1.8"},
    {"client.artifact", "disable_artifact_inspection", "1.10"},
    {"client.artifact", "disable_filesystem_isolation", "1.5"},
    {"client.artifact", "filesystem_isolation_extra_paths", "1.8"},
    {"client.artifact", "gcs_timeout", "1.2"},
    {"client.artifact", "hg_timeout", "1.2"},
    {"client.artifact", "set_environment_variables", "1.5"},
    {"client.template", "max_stale", "1.2"},
    {"client.template", "use_client_consul_token", "2.0"},
    {"consul", "client_failures_before_critical", "1.7"},
    {"consul", "client_failures_before_warning", "1.7"},
    {"consul", "grpc_ca_file", "1.3"},
    {"consul", "name", "1.7"},
    {"consul", "server_failures_before_critical", "1.7"},
    {"consul", "server_failures_before_warning", "1.7"},
    {"server", "acl_token_gc_threshold", "1.4"},
    {"server", "client_introduction", "1.11", kReliedOn},
    {"server", "csi_volume_claim_gc_interval", "1.5"},
    {"server", "deploy_query_rate_limit", "1.1"},
    {"server", "job_default_priority", "1.5", kReliedOn},
    {"server", "job_max_count", "1.11", kReliedOn},
    {"server", "job_max_priority", "1.5", kReliedOn},
    {"server", "log_file", "1.10"},
    {"server", "plan_apply_pipeline", "2.0"},
    {"server", "plan_rejection_tracker", "1.3"},
    {"server", "raft_boltdb", "1.3"},
    {"server", "raft_logstore", "2.0"},
    {"server", "raft_snapshot_interval", "1.5"},
    {"server", "root_key_gc_interval", "1.4"},
    {"server", "root_key_gc_threshold", "1.4"},
    {"server", "root_key_rotation_threshold", "1.4"},
    {"server", "start_timeout", "1.10"},
    {"server.default_scheduler_config", "node_limit_for_feasibility_checks", "2.0"},
    {"telemetry", "allowed_metadata_keys_in_metrics", "1.9"},
    {"telemetry", "disable_allocation_hook_metrics", "1.9"},
    {"telemetry", "disable_quota_utilization_metrics", "1.8"},
    {"telemetry", "disable_rpc_rate_metrics_labels", "1.5"},
    {"telemetry", "in_memory_collection_interval", "1.7"},
    {"telemetry", "in_memory_retention_period", "1.7"},
    {"telemetry", "include_alloc_metadata_in_metrics", "1.9"},
    {"vault", "name", "1.7"},
    {"ui", "consul", "1.2"},
    {"ui", "content_security_policy", "1.6"},
    {"ui", "show_cli_hints", "1.10"},
    {"ui", "vault", "1.2"},
};

// `false` and 0 ask for the behaviour without the setting.
bool asks_nothing(const core::hcl::Expr* value) {
  const auto* literal = value == nullptr ? nullptr : value->as<core::hcl::Literal>();
  if (literal == nullptr) return false;
  const auto* flag = literal->value.boolean();
  const auto* number = literal->value.number();
  return (flag != nullptr && !*flag) || (number != nullptr && *number == 0);
}

}  // namespace

void read_later(core::hcl::BodyReader& in, std::string_view block, Texts& notes) {
  for (const auto& later : kLater) {
    if (later.block != block) continue;
    if (in.has(later.name) && !asks_nothing(in.expression(later.name))) {
      const auto name = std::string(block) + (block.empty() ? "" : ".") + std::string(later.name);
      const auto why = "the setting was added in Nomad " + std::string(later.since) +
                       ", and this release does not have it yet";
      if (later.missed == Missed::harmless)
        notes.push_back(name + " has no effect: " + why);
      else
        in.error(later.name, "Unsupported setting", name + " is not supported: " + why + ".");
    }
    in.ignore(later.name);
  }
}

void read_ignored(core::hcl::BodyReader& in, std::string_view name, std::string_view full_name,
                  Texts& notes) {
  if (in.has(name)) notes.push_back(std::string(full_name) + " has no effect, here as in Nomad");
  in.ignore(name);
}

}  // namespace agent::config
