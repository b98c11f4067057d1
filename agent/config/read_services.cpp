// SPDX-License-Identifier: MPL-2.0
#include "agent/config/read.h"

namespace agent::config {

using core::hcl::BodyReader;

namespace {

constexpr std::string_view kCirconus[] = {"circonus_api_app",
                                          "circonus_api_url",
                                          "circonus_submission_interval",
                                          "circonus_submission_url",
                                          "circonus_check_id",
                                          "circonus_check_force_metric_activation",
                                          "circonus_check_instance_id",
                                          "circonus_check_search_tag",
                                          "circonus_check_tags",
                                          "circonus_check_display_name",
                                          "circonus_broker_id",
                                          "circonus_broker_select_tag"};

void read_certificates(BodyReader& in, std::string& ca_file, std::string& cert_file, std::string& key_file) {
  in.attribute("ca_file", ca_file);
  in.attribute("cert_file", cert_file);
  in.attribute("key_file", key_file);
}

}  // namespace

void read_telemetry(BodyReader& in, Telemetry& out) {
  in.attribute("statsite_address", out.statsite_address);
  in.attribute("statsd_address", out.statsd_address);
  in.attribute("datadog_address", out.datadog_address);
  in.attribute("datadog_tags", out.datadog_tags);
  in.attribute("prometheus_metrics", out.prometheus_metrics);
  in.attribute("disable_hostname", out.disable_hostname);
  in.attribute("use_node_name", out.use_node_name);
  in.attribute("collection_interval", out.collection_interval);
  in.attribute("publish_allocation_metrics", out.publish_allocation_metrics);
  in.attribute("publish_node_metrics", out.publish_node_metrics);
  in.attribute("filter_default", out.filter_default);
  in.attribute("prefix_filter", out.prefix_filter);
  in.attribute("disable_dispatched_job_summary_metrics", out.disable_dispatched_job_summary_metrics);
  if (in.has("circonus_api_token")) out.circonus.emplace("circonus_api_token", "<redacted>");
  in.ignore("circonus_api_token");
  for (const auto key : kCirconus) {
    std::string value;
    if (in.attribute(key, value)) out.circonus.emplace(key, value);
  }
}

void read_acl(BodyReader& in, Acl& out) {
  in.attribute("enabled", out.enabled);
  in.attribute("token_ttl", out.token_ttl);
  in.attribute("policy_ttl", out.policy_ttl);
  in.attribute("token_min_expiration_ttl", out.token_min_expiration_ttl);
  in.attribute("token_max_expiration_ttl", out.token_max_expiration_ttl);
  in.attribute("replication_token", out.replication_token);
}

void read_tls(BodyReader& in, Tls& out) {
  in.attribute("http", out.http);
  in.attribute("rpc", out.rpc);
  in.attribute("verify_server_hostname", out.verify_server_hostname);
  in.attribute("verify_https_client", out.verify_https_client);
  in.attribute("rpc_upgrade_mode", out.rpc_upgrade_mode);
  in.attribute("tls_cipher_suites", out.cipher_suites);
  in.attribute("tls_min_version", out.min_version);
  in.attribute("tls_prefer_server_cipher_suites", out.prefer_server_cipher_suites);
  in.attribute("ca_key_file", out.ca_key_file);
  in.attribute("auto_renew", out.auto_renew);
  in.attribute("certificate_ttl", out.certificate_ttl);
  in.attribute("subject_alt_names", out.subject_alt_names);
  read_certificates(in, out.ca_file, out.cert_file, out.key_file);
}

void read_snapshot_schedule(BodyReader& in, SnapshotSchedule& out) {
  in.attribute("every", out.every);
  in.attribute("keep", out.keep);
  in.attribute("path", out.path);
  in.attribute("s3_endpoint", out.s3_endpoint);
  in.attribute("s3_region", out.s3_region);
  in.attribute("s3_access_key", out.s3_access_key);
  in.attribute("s3_secret_key", out.s3_secret_key);
}

void read_alert(BodyReader& in, Alert& out) {
  in.attribute("webhook", out.webhook);
  in.attribute("authorization", out.authorization);
  in.attribute("format", out.format);
  in.attribute("ca_file", out.ca_file);
  in.attribute("namespaces", out.namespaces);
  in.attribute("kinds", out.kinds);
  in.attribute("hold", out.hold);
  in.attribute("link", out.link);
  in.attribute("heartbeat", out.heartbeat);
  in.attribute("smtp", out.smtp);
  in.attribute("username", out.username);
  in.attribute("password", out.password);
  in.attribute("from", out.from);
  in.attribute("to", out.to);
}

void read_dns(BodyReader& in, Dns& out) {
  in.attribute("enabled", out.enabled);
  in.attribute("address", out.address);
  in.attribute("port", out.port);
  in.attribute("domain", out.domain);
  in.attribute("forward", out.forward);
  in.attribute("recursors", out.recursors);
  in.attribute("tasks", out.tasks);
}

void refuse_delivery(BodyReader& identity) {
  for (const auto key : {"env", "file"})
    if (bool wanted = false; identity.attribute(key, wanted) && wanted)
      identity.error(key, std::string(key) +
                              " is not supported by this release: tasks get the token, but not the workload "
                              "identity that is used to log in");
}

void read_consul_identity(BodyReader& in, const char* name, std::optional<ConsulIdentity>& out) {
  in.block(name, [&](BodyReader& block) {
    block.attribute("aud", out.emplace().audience);
    block.attribute("ttl", out->ttl);
    refuse_delivery(block);
  });
}

void read_consul(BodyReader& in, Consul& out) {
  in.attribute("address", out.address);
  in.attribute("grpc_address", out.grpc_address);
  in.attribute("server_service_name", out.server_service_name);
  in.attribute("client_service_name", out.client_service_name);
  in.attribute("server_http_check_name", out.server_http_check_name);
  in.attribute("server_serf_check_name", out.server_serf_check_name);
  in.attribute("server_rpc_check_name", out.server_rpc_check_name);
  in.attribute("client_http_check_name", out.client_http_check_name);
  in.attribute("auto_advertise", out.auto_advertise);
  in.attribute("server_auto_join", out.server_auto_join);
  in.attribute("client_auto_join", out.client_auto_join);
  in.attribute("allow_unauthenticated", out.allow_unauthenticated);
  in.attribute("share_ssl", out.share_ssl);
  in.attribute("verify_ssl", out.verify_ssl);
  in.attribute("checks_use_advertise", out.checks_use_advertise);
  in.attribute("ssl", out.ssl);
  in.attribute("timeout", out.timeout);
  in.attribute("token", out.token);
  in.attribute("auth", out.auth);
  in.attribute("namespace", out.ns);
  in.attribute("tags", out.tags);
  in.attribute("service_auth_method", out.service_auth_method);
  in.attribute("task_auth_method", out.task_auth_method);
  read_consul_identity(in, "service_identity", out.service_identity);
  read_consul_identity(in, "task_identity", out.task_identity);
  read_certificates(in, out.ca_file, out.cert_file, out.key_file);
}

void read_vault(BodyReader& in, Vault& out) {
  in.attribute("enabled", out.enabled);
  in.attribute("address", out.address);
  in.attribute("token", out.token);
  in.attribute("create_from_role", out.create_from_role);
  in.attribute("task_token_ttl", out.task_token_ttl);
  in.attribute("allow_unauthenticated", out.allow_unauthenticated);
  in.attribute("namespace", out.ns);
  in.attribute("jwt_auth_backend_path", out.jwt_auth_backend_path);
  in.block("default_identity", [&](BodyReader& block) {
    auto& identity = out.default_identity.emplace();
    block.attribute("aud", identity.audience);
    block.attribute("ttl", identity.ttl);
    block.map("extra_claims", identity.extra_claims);
    refuse_delivery(block);
  });
  in.attribute("ca_path", out.ca_path);
  in.attribute("tls_server_name", out.tls_server_name);
  in.attribute("tls_skip_verify", out.tls_skip_verify);
  read_certificates(in, out.ca_file, out.cert_file, out.key_file);
}

void read_autopilot(BodyReader& in, Autopilot& out) {
  in.attribute("cleanup_dead_servers", out.cleanup_dead_servers);
  in.attribute("last_contact_threshold", out.last_contact_threshold);
  in.attribute("max_trailing_logs", out.max_trailing_logs);
  in.attribute("min_quorum", out.min_quorum);
  in.attribute("server_stabilization_time", out.server_stabilization_time);
  in.attribute("enable_redundancy_zones", out.enable_redundancy_zones);
  in.attribute("disable_upgrade_migration", out.disable_upgrade_migration);
  in.attribute("enable_custom_upgrades", out.enable_custom_upgrades);
}

void read_limits(BodyReader& in, Limits& out) {
  in.attribute("https_handshake_timeout", out.https_handshake_timeout);
  in.attribute("rpc_handshake_timeout", out.rpc_handshake_timeout);
  in.attribute("http_max_conns_per_client", out.http_max_conns_per_client);
  in.attribute("http_request_timeout", out.http_request_timeout);
  in.attribute("rpc_max_conns_per_client", out.rpc_max_conns_per_client);
}

void read_atlas(BodyReader& in, Atlas& out) {
  in.attribute("infrastructure", out.infrastructure);
  in.attribute("token", out.token);
  in.attribute("join", out.join);
  in.attribute("endpoint", out.endpoint);
}

void read_atlas_rendezvous(BodyReader& in, AtlasRendezvous& out) {
  in.attribute("enabled", out.enabled);
  in.attribute("token", out.token);
}

void read_plugin(BodyReader& in, Plugin& out) {
  in.attribute("args", out.args);
  auto config = in.free_form("config");
  if (!config.empty()) out.config.text = core::hcl::to_json(core::hcl::Value(std::move(config)));
}

}  // namespace agent::config
