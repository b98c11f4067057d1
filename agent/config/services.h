// SPDX-License-Identifier: MPL-2.0
// Settings for telemetry, Consul, Vault, TLS and plugins, and for the blocks of Nomad Enterprise, which are
// only read so that its configurations load.
#pragma once

#include "agent/config/values.h"
#include "net/http/client/client.h"

namespace agent::config {

struct Telemetry {
  std::string statsite_address, statsd_address, datadog_address;
  Texts datadog_tags, prefix_filter;
  bool prometheus_metrics = false, disable_hostname = false, use_node_name = false;
  core::Duration collection_interval{};
  bool publish_allocation_metrics = false, publish_node_metrics = false;
  Switch filter_default;
  bool disable_dispatched_job_summary_metrics = false;
  TextMap circonus;  // circonus_* keys; the token is not kept
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("StatsiteAddr", &Telemetry::statsite_address);
    visit("StatsdAddr", &Telemetry::statsd_address);
    visit("DataDogAddr", &Telemetry::datadog_address);
    visit("DataDogTags", &Telemetry::datadog_tags);
    visit("PrometheusMetrics", &Telemetry::prometheus_metrics);
    visit("DisableHostname", &Telemetry::disable_hostname);
    visit("UseNodeName", &Telemetry::use_node_name);
    visit("CollectionInterval", &Telemetry::collection_interval);
    visit("PublishAllocationMetrics", &Telemetry::publish_allocation_metrics);
    visit("PublishNodeMetrics", &Telemetry::publish_node_metrics);
    visit("FilterDefault", &Telemetry::filter_default);
    visit("PrefixFilter", &Telemetry::prefix_filter);
    visit("DisableDispatchedJobSummaryMetrics", &Telemetry::disable_dispatched_job_summary_metrics);
    visit("Circonus", &Telemetry::circonus);
  }
};

struct Acl {
  bool enabled = false;
  core::Duration token_ttl{}, policy_ttl{};
  core::Duration token_min_expiration_ttl{}, token_max_expiration_ttl{};
  Secret replication_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Acl::enabled);
    visit("TokenTTL", &Acl::token_ttl);
    visit("PolicyTTL", &Acl::policy_ttl);
    visit("TokenMinExpirationTTL", &Acl::token_min_expiration_ttl);
    visit("TokenMaxExpirationTTL", &Acl::token_max_expiration_ttl);
    visit("ReplicationToken", &Acl::replication_token);
  }
};

struct Tls {
  bool http = false, rpc = false, verify_server_hostname = false, verify_https_client = false,
       rpc_upgrade_mode = false;
  bool prefer_server_cipher_suites = false;
  std::string ca_file, cert_file, key_file, cipher_suites, min_version;
  std::string ca_key_file;  // this and the next three are not in Nomad
  bool auto_renew = false;
  core::Duration certificate_ttl{};
  Texts subject_alt_names;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EnableHTTP", &Tls::http);
    visit("EnableRPC", &Tls::rpc);
    visit("VerifyServerHostname", &Tls::verify_server_hostname);
    visit("VerifyHTTPSClient", &Tls::verify_https_client);
    visit("RPCUpgradeMode", &Tls::rpc_upgrade_mode);
    visit("CAFile", &Tls::ca_file);
    visit("CertFile", &Tls::cert_file);
    visit("KeyFile", &Tls::key_file);
    visit("TLSCipherSuites", &Tls::cipher_suites);
    visit("TLSMinVersion", &Tls::min_version);
    visit("TLSPreferServerCipherSuites", &Tls::prefer_server_cipher_suites);
    visit("CAKeyFile", &Tls::ca_key_file);
    visit("AutoRenew", &Tls::auto_renew);
    visit("CertificateTTL", &Tls::certificate_ttl);
    visit("SubjectAltNames", &Tls::subject_alt_names);
  }
};

struct SnapshotSchedule {  // not in Nomad; a later block replaces an earlier one
  core::Duration every = std::chrono::hours(1);
  std::int64_t keep = 24;
  std::string path = "backups";
  std::string s3_endpoint, s3_region, s3_access_key;
  Secret s3_secret_key;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Every", &SnapshotSchedule::every);
    visit("Keep", &SnapshotSchedule::keep);
    visit("Path", &SnapshotSchedule::path);
    visit("S3Endpoint", &SnapshotSchedule::s3_endpoint);
    visit("S3Region", &SnapshotSchedule::s3_region);
    visit("S3AccessKey", &SnapshotSchedule::s3_access_key);
    visit("S3SecretKey", &SnapshotSchedule::s3_secret_key);
  }
};

struct Dns {  // answers questions about the cluster's services
  bool enabled = false;
  std::string address, domain;
  std::int64_t port = 0;
  Switch forward = {}, tasks = {};  // both on by default
  Texts recursors = {};             // empty: those of resolv.conf
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Dns::enabled);
    visit("Address", &Dns::address);
    visit("Port", &Dns::port);
    visit("Domain", &Dns::domain);
    visit("Forward", &Dns::forward);
    visit("Tasks", &Dns::tasks);
    visit("Recursors", &Dns::recursors);
  }
};

struct Alert {  // not in Nomad
  static constexpr bool kMergedByName = true;
  std::string name;
  Secret webhook, authorization;
  std::string format, ca_file;
  Texts namespaces, kinds;
  std::optional<core::Duration> hold;
  std::string link = {};  // the address of the web pages as the readers of messages reach it
  Secret heartbeat = {}, password = {};
  std::string smtp = {}, username = {}, from = {};
  Texts to = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Alert::name);
    visit("Webhook", &Alert::webhook);
    visit("Authorization", &Alert::authorization);
    visit("Format", &Alert::format);
    visit("CAFile", &Alert::ca_file);
    visit("Namespaces", &Alert::namespaces);
    visit("Kinds", &Alert::kinds);
    visit("Hold", &Alert::hold);
    visit("Link", &Alert::link);
    visit("Heartbeat", &Alert::heartbeat);
    visit("SMTP", &Alert::smtp);
    visit("Username", &Alert::username);
    visit("Password", &Alert::password);
    visit("From", &Alert::from);
    visit("To", &Alert::to);
  }
  friend bool operator==(const Alert&, const Alert&) = default;
};

struct Ui {       // the web pages
  struct Label {  // tells clusters apart
    std::string text, background_color, text_color;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Text", &Label::text);
      visit("BackgroundColor", &Label::background_color);
      visit("TextColor", &Label::text_color);
    }
  };
  Switch enabled;
  Label label = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Ui::enabled);
    visit("Label", &Ui::label);
  }
};

struct ConsulIdentity {  // with which tasks or services log in
  Texts audience;
  core::Duration ttl{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Audience", &ConsulIdentity::audience);
    visit("TTL", &ConsulIdentity::ttl);
  }
};

struct Consul {
  std::string address, grpc_address, server_service_name, client_service_name;
  std::string server_http_check_name, server_serf_check_name, server_rpc_check_name, client_http_check_name;
  Switch auto_advertise, server_auto_join, client_auto_join, allow_unauthenticated, share_ssl, verify_ssl;
  bool checks_use_advertise = false, ssl = false;
  core::Duration timeout{};
  Secret token, auth;
  std::string ca_file, cert_file, key_file, ns;
  Texts tags;
  std::string service_auth_method, task_auth_method;
  std::optional<ConsulIdentity> service_identity, task_identity;
  bool configured = false;  // some source gives the address; not a setting itself
  // As far as this agent's settings tell.
  bool has_access_control() const {
    return !token.empty() || service_identity || task_identity || !service_auth_method.empty() ||
           !task_auth_method.empty();
  }
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Addr", &Consul::address);
    visit("GRPCAddr", &Consul::grpc_address);
    visit("ServerServiceName", &Consul::server_service_name);
    visit("ClientServiceName", &Consul::client_service_name);
    visit("ServerHTTPCheckName", &Consul::server_http_check_name);
    visit("ServerSerfCheckName", &Consul::server_serf_check_name);
    visit("ServerRPCCheckName", &Consul::server_rpc_check_name);
    visit("ClientHTTPCheckName", &Consul::client_http_check_name);
    visit("AutoAdvertise", &Consul::auto_advertise);
    visit("ServerAutoJoin", &Consul::server_auto_join);
    visit("ClientAutoJoin", &Consul::client_auto_join);
    visit("AllowUnauthenticated", &Consul::allow_unauthenticated);
    visit("ShareSSL", &Consul::share_ssl);
    visit("VerifySSL", &Consul::verify_ssl);
    visit("ChecksUseAdvertise", &Consul::checks_use_advertise);
    visit("EnableSSL", &Consul::ssl);
    visit("Timeout", &Consul::timeout);
    visit("Token", &Consul::token);
    visit("Auth", &Consul::auth);
    visit("CAFile", &Consul::ca_file);
    visit("CertFile", &Consul::cert_file);
    visit("KeyFile", &Consul::key_file);
    visit("Namespace", &Consul::ns);
    visit("Tags", &Consul::tags);
    visit("ServiceIdentityAuthMethod", &Consul::service_auth_method);
    visit("TaskIdentityAuthMethod", &Consul::task_auth_method);
    visit("ServiceIdentity", &Consul::service_identity);
    visit("TaskIdentity", &Consul::task_identity);
  }
};

// From `address`: "host:port", "http://...", "https://..." or "unix:///path" (then the host is the path).
core::Result<net::http::Url> consul_url(const Consul& consul);

struct VaultIdentity {  // with which tasks log in
  Texts audience;
  core::Duration ttl{};
  std::map<std::string, std::string> extra_claims;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Audience", &VaultIdentity::audience);
    visit("TTL", &VaultIdentity::ttl);
    visit("ExtraClaims", &VaultIdentity::extra_claims);
  }
};

struct Vault {
  Switch enabled, allow_unauthenticated;
  std::string address, create_from_role, ns, ca_file, ca_path, cert_file, key_file, tls_server_name;
  Switch tls_skip_verify;
  core::Duration task_token_ttl{};
  Secret token;
  std::string jwt_auth_backend_path;
  std::optional<VaultIdentity> default_identity;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Vault::enabled);
    visit("Addr", &Vault::address);
    visit("Token", &Vault::token);
    visit("Role", &Vault::create_from_role);
    visit("TaskTokenTTL", &Vault::task_token_ttl);
    visit("AllowUnauthenticated", &Vault::allow_unauthenticated);
    visit("Namespace", &Vault::ns);
    visit("TLSCaFile", &Vault::ca_file);
    visit("TLSCaPath", &Vault::ca_path);
    visit("TLSCertFile", &Vault::cert_file);
    visit("TLSKeyFile", &Vault::key_file);
    visit("TLSServerName", &Vault::tls_server_name);
    visit("TLSSkipVerify", &Vault::tls_skip_verify);
    visit("JWTAuthBackendPath", &Vault::jwt_auth_backend_path);
    visit("DefaultIdentity", &Vault::default_identity);
  }
};

struct Autopilot {  // of the agent that leads
  Switch cleanup_dead_servers, enable_redundancy_zones, disable_upgrade_migration, enable_custom_upgrades;
  core::Duration last_contact_threshold{}, server_stabilization_time{};
  std::int64_t max_trailing_logs = 0, min_quorum = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CleanupDeadServers", &Autopilot::cleanup_dead_servers);
    visit("LastContactThreshold", &Autopilot::last_contact_threshold);
    visit("MaxTrailingLogs", &Autopilot::max_trailing_logs);
    visit("MinQuorum", &Autopilot::min_quorum);
    visit("ServerStabilizationTime", &Autopilot::server_stabilization_time);
    visit("EnableRedundancyZones", &Autopilot::enable_redundancy_zones);
    visit("DisableUpgradeMigration", &Autopilot::disable_upgrade_migration);
    visit("EnableCustomUpgrades", &Autopilot::enable_custom_upgrades);
  }
};

struct Limits {  // 0 switches a limit off
  std::optional<core::Duration> https_handshake_timeout, rpc_handshake_timeout, http_request_timeout;
  std::optional<std::int64_t> http_max_conns_per_client, rpc_max_conns_per_client;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("HTTPSHandshakeTimeout", &Limits::https_handshake_timeout);
    visit("HTTPMaxConnsPerClient", &Limits::http_max_conns_per_client);
    visit("HTTPRequestTimeout", &Limits::http_request_timeout);
    visit("RPCHandshakeTimeout", &Limits::rpc_handshake_timeout);
    visit("RPCMaxConnsPerClient", &Limits::rpc_max_conns_per_client);
  }
};

// A timeout of `limits`. One that is switched off becomes longer than any connection lasts.
inline core::Duration limit_of(const std::optional<core::Duration>& timeout) {
  return timeout && timeout->count() > 0 ? *timeout : core::Duration(std::chrono::hours(24 * 365));
}

struct Plugin {
  static constexpr bool kMergedByName = true;
  std::string name;
  Texts args;
  core::json::Raw config;  // in the driver's own terms
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Plugin::name);
    visit("Args", &Plugin::args);
    visit("Config", &Plugin::config);
  }
};

struct Atlas {  // of v0.1: a rendezvous through which servers find each other
  std::string infrastructure, endpoint;
  bool join = false;
  Secret token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Infrastructure", &Atlas::infrastructure);
    visit("Join", &Atlas::join);
    visit("Endpoint", &Atlas::endpoint);
    visit("Token", &Atlas::token);
  }
};

struct AtlasRendezvous {  // not in Nomad: the rendezvous that this agent offers
  Switch enabled;
  Secret token;  // empty: that of `atlas`
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &AtlasRendezvous::enabled);
    visit("Token", &AtlasRendezvous::token);
  }
};

}  // namespace agent::config
