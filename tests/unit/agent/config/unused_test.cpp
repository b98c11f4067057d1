// SPDX-License-Identifier: MPL-2.0
// Every name that a configuration may hold is one of three: something acts on it, it is refused with its
// name, or a note at start names it.
#include <catch2/catch.hpp>

#include <set>

#include "agent/config/flags.h"
#include "agent/config/lists.h"
#include "agent/config/notes.h"
#include "agent/config/read.h"

using namespace agent::config;

namespace {

// What something acts on. A new setting fails below until it is here, in config_unused.cpp, or refused.
const std::set<std::string> kActs{
    "region",
    "datacenter",
    "name",
    "data_dir",
    "bind_addr",
    "compat",
    "tls.ca_key_file",
    "tls.auto_renew",
    "tls.certificate_ttl",
    "tls.subject_alt_names",
    "client.remember_servers",
    "client.standby_lease",
    "snapshot_schedule.every",
    "snapshot_schedule.keep",
    "snapshot_schedule.path",
    "snapshot_schedule.s3_endpoint",
    "snapshot_schedule.s3_region",
    "snapshot_schedule.s3_access_key",
    "snapshot_schedule.s3_secret_key",
    "alert.webhook",
    "alert.authorization",
    "alert.format",
    "alert.ca_file",
    "alert.namespaces",
    "alert.kinds",
    "alert.hold",
    "alert.heartbeat",
    "alert.smtp",
    "alert.username",
    "alert.password",
    "alert.from",
    "alert.to",
    "ui.label.text",
    "ui.label.background_color",
    "ui.label.text_color",
    "dns.forward",
    "dns.recursors",
    "dns.tasks",
    "dns.enabled",
    "dns.address",
    "dns.port",
    "dns.domain",
    "enable_debug",
    "ui.enabled",
    "http_api_response_headers",
    "leave_on_interrupt",
    "leave_on_terminate",
    "disable_update_check",
    "disable_anonymous_signature",  // nothing is ever asked or sent
    "keyring",                      // "aead"; others are refused
    "log_level",
    "log_json",
    "log_file",
    "log_rotate_bytes",
    "log_rotate_duration",
    "log_rotate_max_files",
    "enable_syslog",
    "syslog_facility",
    "ports.http",
    "ports.rpc",
    "ports.serf",
    "ports.wireguard",
    "client.service_address",
    "addresses.http",
    "addresses.rpc",
    "addresses.serf",
    "advertise.http",
    "advertise.rpc",
    "advertise.serf",
    "vault.enabled",
    "vault.address",
    "vault.token",
    "vault.create_from_role",
    "vault.task_token_ttl",
    "vault.namespace",
    "vault.ca_file",
    "vault.ca_path",
    "vault.cert_file",
    "vault.key_file",
    "vault.tls_server_name",
    "vault.tls_skip_verify",
    "vault.jwt_auth_backend_path",
    "vault.default_identity.aud",
    "vault.default_identity.extra_claims",
    "vault.default_identity.ttl",
    "server.oidc_issuer",
    "server.job_max_source_size",
    "server.job_tracked_versions",
    "server.enabled",
    "server.bootstrap_expect",
    "server.data_dir",
    "server.protocol_version",
    "server.raft_multiplier",
    "server.num_schedulers",
    "server.enabled_schedulers",
    "server.encrypt",
    "server.node_gc_threshold",
    "server.job_gc_interval",
    "server.job_gc_threshold",
    "server.batch_eval_gc_threshold",
    "server.eval_gc_threshold",
    "server.deployment_gc_threshold",
    "server.csi_volume_claim_gc_threshold",
    "server.heartbeat_grace",
    "server.min_heartbeat_ttl",
    "server.failover_heartbeat_ttl",
    "server.restore_heartbeat_ttl",
    "server.max_heartbeats_per_second",
    "server.rebalance.enabled",
    "server.rebalance.interval",
    "server.rebalance.max_parallel",
    "server.static_peers",
    "server.cluster_name",
    "server.gossip_profile",
    "server.rpc_key",
    "server.require_encryption",
    "server.log_retention",
    "server.log_retention_size",
    "server.trailing_logs",
    "server.raft_trailing_logs",
    "server.snapshot_every",
    "server.raft_snapshot_threshold",
    "server.retry_join",
    "server.start_join",
    "server.retry_max",
    "server.retry_interval",
    "server.server_join.retry_join",
    "server.server_join.start_join",
    "server.server_join.retry_max",
    "server.server_join.retry_interval",
    "acl.enabled",
    "acl.replication_token",
    "acl.token_min_expiration_ttl",
    "acl.token_max_expiration_ttl",
    "server.authoritative_region",
    "server.enable_event_broker",
    "server.event_buffer_size",
    "server.search.fuzzy_enabled",
    "server.search.limit_results",
    "server.search.min_term_length",
    "server.default_scheduler_config.scheduler_algorithm",
    "server.default_scheduler_config.memory_oversubscription_enabled",
    "server.default_scheduler_config.reject_job_registration",
    "server.default_scheduler_config.pause_eval_broker",
    "server.default_scheduler_config.preemption_config.batch_scheduler_enabled",
    "server.default_scheduler_config.preemption_config.service_scheduler_enabled",
    "server.default_scheduler_config.preemption_config.sysbatch_scheduler_enabled",
    "server.default_scheduler_config.preemption_config.system_scheduler_enabled",
    "client.enabled",
    "client.state_dir",
    "client.alloc_dir",
    "client.host_volumes_dir",
    "client.host_volume_plugin_dir",
    "client.volume_backup_dirs",
    "client.servers",
    "client.node_id",
    "client.node_class",
    "client.cloud",
    "client.cloud_metadata_address",
    "client.artifact.http_read_timeout",
    "client.artifact.http_max_size",
    "client.artifact.git_timeout",
    "client.artifact.s3_timeout",
    "client.artifact.decompression_file_count_limit",
    "client.artifact.decompression_size_limit",
    "client.rpc_key",
    "client.options",
    "client.meta",
    "client.chroot_env",
    "client.network_interface",
    "client.disable_remote_exec",
    "client.node_pool",
    "client.network_speed",
    "client.cpu_total_compute",
    "client.memory_total_mb",
    "client.max_kill_timeout",
    "client.gc_interval",
    "client.gc_parallel_destroys",
    "client.gc_disk_usage_threshold",
    "client.gc_inode_usage_threshold",
    "client.gc_max_allocs",
    "client.task_logs.disk_budget",
    "client.task_logs.max_age",
    "client.task_logs.journald",
    "client.task_logs.journald_socket",
    "client.task_logs.syslog.address",
    "client.task_logs.syslog.facility",
    "client.task_logs.syslog.ca_file",
    "client.task_logs.syslog.cert_file",
    "client.task_logs.syslog.key_file",
    "client.task_logs.syslog.tls_server_name",
    "client.drain_on_shutdown.deadline",
    "client.drain_on_shutdown.force",
    "client.drain_on_shutdown.ignore_system_jobs",
    "client.server_join.retry_join",
    "client.server_join.retry_max",
    "client.server_join.retry_interval",
    "client.reserved.cpu",
    "client.reserved.memory",
    "client.reserved.disk",
    "client.reserved.reserved_ports",
    "client.host_network.reserved_ports",
    "client.host_network.cidr",
    "client.host_network.interface",
    "consul.grpc_address",
    "client.template.function_denylist",
    "client.template.function_blacklist",
    "client.template.block_query_wait",
    "client.template.vault_default_lease_duration",
    "client.template.wait.min",
    "client.template.wait.max",
    "client.template.wait_bounds.min",
    "client.template.wait_bounds.max",
    "client.host_volume.path",
    "client.cni_path",
    "client.cni_config_dir",
    "client.bridge_network_name",
    "client.bridge_network_subnet",
    "client.bridge_network_subnet_ipv6",
    "client.bridge_network_hairpin_mode",
    "client.bridge_network_direct_routing",
    "client.min_dynamic_port",
    "client.max_dynamic_port",
    "client.bind_wildcard_default_host_network",
    "client.host_volume.read_only",
    "telemetry.statsite_address",
    "telemetry.statsd_address",
    "telemetry.prometheus_metrics",
    "telemetry.disable_hostname",
    "telemetry.use_node_name",
    "telemetry.collection_interval",
    "telemetry.publish_allocation_metrics",
    "telemetry.disable_dispatched_job_summary_metrics",
    "telemetry.publish_node_metrics",
    "telemetry.filter_default",
    "telemetry.prefix_filter",
    "consul.address",
    "consul.ssl",
    "consul.verify_ssl",
    "consul.ca_file",
    "consul.cert_file",
    "consul.key_file",
    "consul.server_service_name",
    "consul.client_service_name",
    "consul.server_http_check_name",
    "consul.server_serf_check_name",
    "consul.server_rpc_check_name",
    "consul.client_http_check_name",
    "consul.auto_advertise",
    "consul.server_auto_join",
    "consul.client_auto_join",
    "consul.checks_use_advertise",
    "consul.timeout",
    "consul.token",
    "consul.auth",
    "consul.namespace",
    "consul.tags",
    "consul.service_auth_method",
    "consul.service_identity.aud",
    "consul.service_identity.ttl",
    "consul.task_auth_method",
    "consul.task_identity.aud",
    "consul.task_identity.ttl",
    "autopilot.cleanup_dead_servers",
    "autopilot.last_contact_threshold",
    "autopilot.max_trailing_logs",
    "autopilot.min_quorum",
    "autopilot.server_stabilization_time",
    "limits.https_handshake_timeout",
    "limits.rpc_handshake_timeout",
    "limits.http_max_conns_per_client",
    "limits.http_request_timeout",
    "limits.rpc_max_conns_per_client",
    "tls.http",
    "tls.rpc",
    "tls.rpc_upgrade_mode",
    "tls.ca_file",
    "tls.cert_file",
    "tls.key_file",
    "tls.verify_https_client",
    "tls.verify_server_hostname",
    "tls.tls_min_version",
    "tls.tls_cipher_suites",
    "tls.tls_prefer_server_cipher_suites",
    "atlas.infrastructure",
    "atlas.token",
    "atlas.join",
    "atlas.endpoint",
    "atlas_rendezvous.enabled",
    "atlas_rendezvous.token"};

// Around what is written into a block: "client.reserved", "client.host_volume x".
std::string inside(const std::string& block, const std::string& what) {
  std::string text, end;
  for (std::size_t begin = 0; begin < block.size();) {
    const auto dot = std::min(block.find('.', begin), block.size());
    text += block.substr(begin, dot - begin) + " { ";
    end += " }";
    begin = dot + 1;
  }
  return text + what + end;
}

// The keys that the block allows; empty if it is not a block.
Texts names_in(const std::string& block) {
  const auto asked = parse(inside(block, "\"?\" = 1"), "agent.hcl");
  constexpr std::string_view kAnswer = "Allowed keys; ";
  const auto answer = asked.ok() ? std::string() : asked.error().detail;
  const auto begin = answer.find(kAnswer);
  if (begin == answer.npos) return {};
  return split_list(
      answer.substr(begin + kAnswer.size(), answer.find(".\n", begin) - begin - kAnswer.size()));
}

struct Setting {
  std::string name;   // "client.reserved.cpu"
  std::string block;  // as it is written: "client.host_volume x"
  std::string key;
};

void collect(const std::string& name, const std::string& block, std::vector<Setting>& out) {
  for (const auto& key : names_in(block)) {
    const auto path = block + (block.empty() ? "" : ".") + key, full = name + (name.empty() ? "" : ".") + key;
    if (!names_in(path).empty())
      collect(full, path, out);
    else if (!names_in(path + " x").empty())
      collect(full, path + " x", out);
    else
      out.push_back({full, block, key});
  }
}

std::vector<Setting> all_settings() {
  std::vector<Setting> out;
  collect("", "", out);
  return out;
}

bool names(const std::string& sentence, const Setting& setting) {
  return sentence.find(setting.name) != sentence.npos || sentence.find(setting.key) != sentence.npos ||
         sentence.find(setting.name.substr(0, setting.name.rfind('.'))) != sentence.npos;
}

// Refused, or named in a note.
bool is_told_of(const Setting& setting, const std::string& value) {
  Texts notes;
  const char* needed = setting.name == "client.host_volume.read_only" ? " path = \"/x\"" : "";
  const auto layer = parse(inside(setting.block, setting.key + " = " + value + needed), "agent.hcl", notes);
  if (!layer.ok())
    return layer.error().detail.find("not supported") != std::string::npos &&
           names(layer.error().detail, setting);
  for (const auto& note : without_effect(*layer)) notes.push_back(note);
  for (const auto& note : notes)
    if (names(note, setting)) return true;
  auto config = dev_preset();
  merge(config, *layer);
  complete(config);
  const auto status = validate(config);
  return !status.ok() && names(status.error().detail, setting);
}

}  // namespace

TEST_CASE("every setting acts, is refused, or is named at start", "[agent][config]") {
  const auto settings = all_settings();
  CHECK(settings.size() > 200);
  for (const auto& setting : settings) {
    if (kActs.contains(setting.name)) continue;
    bool told = false;
    for (const char* value : {"\"7\"", "true", "false", "\"7s\"", "[\"service\"]", "{ x = 1 }"})
      told = told || is_told_of(setting, value);
    CAPTURE(setting.name);
    CHECK(told);
  }
}

TEST_CASE("what is said to act is a setting", "[agent][config]") {
  std::set<std::string> names;
  for (const auto& setting : all_settings()) names.insert(setting.name);
  for (const auto& name : kActs) {
    CAPTURE(name);
    CHECK(names.contains(name));
  }
}

TEST_CASE("every flag stands for a setting", "[agent][config][flags]") {
  const auto nothing = to_json(Config{});
  for (const auto& spec : flag_specs()) {
    if (spec.name == "dev" || spec.name == "config") continue;
    CAPTURE(spec.name);
    Flags flags;
    const char* value = spec.kind == FlagKind::boolean  ? "true"
                        : spec.kind == FlagKind::number ? "7"
                        : spec.name == "retry-interval" ? "7s"
                                                        : "a=b";
    REQUIRE(set_flag(flags, spec.name, value).ok());
    CHECK(to_json(flags.layer) != nothing);
  }
}

TEST_CASE("what has no effect is named with the reason, once for each reason", "[agent][config]") {
  CHECK(without_effect(Config{}).empty());
  const auto notes = [](std::string_view text) {
    Texts out;
    const auto layer = parse(text, "agent.hcl", out);
    REQUIRE(layer.ok());
    for (const auto& note : without_effect(*layer)) out.push_back(note);
    return out;
  };
  CHECK(
      notes("client { client_min_port = 14000 client_max_port = 14512 }") ==
      Texts{"client.client_min_port, client.client_max_port have no effect: this release loads no plugins"});
  CHECK(notes("vault { enabled = true }").empty());
  CHECK(notes("ui { enabled = false }").empty());
  CHECK(notes("server { rejoin_after_leave = true }").empty());
  CHECK(notes("server { rejoin_after_leave = false }").size() == 1);
  CHECK(notes("server { non_voting_server = false }").empty());
  CHECK(notes("server { non_voting_server = true }").size() == 1);
  CHECK(notes("reporting { license { enabled = true } }") ==
        Texts{"reporting has no effect: the setting was added in Nomad 1.7, and this release does not have "
              "it yet"});
}

TEST_CASE("a server that is half set up to copy from another region says so", "[agent][config]") {
  const auto notes = [](std::string_view text) {
    Flags flags;
    flags.dev = true;
    flags.layer = parse(text, "agent.hcl").value();
    Texts out;
    REQUIRE(load(flags, out).ok());
    return out;
  };
  CHECK(notes("server { authoritative_region = \"eu\" }") ==
        Texts{"server.authoritative_region has no effect: replication between regions needs acl.enabled"});
  CHECK(notes("acl { enabled = true replication_token = \"x\" }") ==
        Texts{"acl.replication_token has no effect: server.authoritative_region names no other region"});
  CHECK(notes("server { authoritative_region = \"eu\" }\nacl { enabled = true replication_token = \"x\" }")
            .empty());
}

TEST_CASE("settings of later releases are told apart from spelling mistakes", "[agent][config]") {
  const auto refusal = [](std::string_view text) {
    const auto layer = parse(text, "agent.hcl");
    return layer.ok() ? std::string() : layer.error().detail;
  };
  CHECK(refusal("client { node_max_allocs = 5 }")
            .find("client.node_max_allocs is not supported: the setting was added in Nomad 1.10") !=
        std::string::npos);
  CHECK(refusal("keyring \"awskms\" { active = true }").find("keyring \"awskms\" is not supported") !=
        std::string::npos);
  CHECK(refusal("keyring \"aead\" { active = true }").empty());
  CHECK(refusal("client { node_pool = \"gpu\" }").empty());
  CHECK(refusal("client { node_pol = \"default\" }").find("Did you mean \"node_pool\"?") !=
        std::string::npos);
  CHECK(refusal("server { enabeld = true }").find("Did you mean \"enabled\"?") != std::string::npos);
}
