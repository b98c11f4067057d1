// SPDX-License-Identifier: MPL-2.0
// The rules for configurations. The error texts are Nomad's, which scripts and people know.
#include <algorithm>
#include <cctype>
#include <format>
#include <iterator>

#include "agent/config/addresses.h"
#include "agent/config/atlas.h"
#include "agent/config/audit.h"
#include "agent/config/config.h"
#include "agent/config/drivers/drivers.h"
#include "agent/config/lists.h"
#include "agent/config/schedulers.h"
#include "agent/feature_table.h"
#include "agent/log/syslog.h"
#include "core/base/limits.h"
#include "core/base/limits/standby.h"
#include "core/base/log.h"
#include "core/logs/messages.h"
#include "core/model/job/resources/held.h"
#include "net/http/client/client.h"
#include "net/http/client/transfer.h"
#include "net/http/headers.h"
#include "net/secure/keys.h"
#include "net/tls/member_certificate.h"

namespace agent::config {

using core::Status;
using core::Unit;

namespace {

core::Error broken(std::string text) { return core::Error{core::Errc::invalid, std::move(text)}; }

Status check_modes(const Config& c) {
  if (c.dev_mode) return Unit{};
  if (!c.server.enabled && !c.client.enabled)
    return broken("Must specify either server, client or dev mode for the agent.");
  if (c.server.enabled && c.data_dir.empty())
    return broken("Must specify data directory: set data_dir or -data-dir");
  if (c.client.enabled && c.data_dir.empty() && (c.client.state_dir.empty() || c.client.alloc_dir.empty()))
    return broken("Must specify both the state and alloc dir if data-dir is omitted.");
  if (c.server.bootstrap_expect > 0 && !c.server.enabled)
    return broken("Bootstrap requires server mode to be enabled");
  return Unit{};
}

Status check_names(const Config& c) {
  if (c.region.find('\0') != c.region.npos) return broken("Region contains a null character");
  if (c.datacenter.find('\0') != c.datacenter.npos) return broken("Datacenter contains a null character");
  if (c.acl.token_min_expiration_ttl > c.acl.token_max_expiration_ttl)
    return broken("acl.token_min_expiration_ttl must not be longer than acl.token_max_expiration_ttl");
  if (c.compat != "auto" && c.compat != "off" && c.compat != "v0.1.2" && c.compat != "v0.4.1")
    return broken("compat must be one of \"auto\", \"off\", \"v0.1.2\" and \"v0.4.1\", not \"" + c.compat +
                  "\"");
  if (core::parse_level(c.log_level).ok()) return Unit{};
  std::string upper = c.log_level;
  std::transform(upper.begin(), upper.end(), upper.begin(),
                 [](unsigned char letter) { return std::toupper(letter); });
  return broken("Invalid log level: " + upper + ". Valid log levels are: [TRACE DEBUG INFO WARN ERR]");
}

// The agent needs these headers to mark where an answer ends: another value would make answers unreadable.
constexpr std::string_view kOwnHeaders[] = {"Connection", "Content-Length", "Transfer-Encoding"};

Status check_headers(const TextMap& headers) {
  constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";  // RFC 9110, 5.6.2
  const auto usable = [&](unsigned char c) {
    return std::isalnum(c) != 0 || kMarks.find(static_cast<char>(c)) != kMarks.npos;
  };
  for (const auto& [name, value] : headers) {
    if (name.empty() || !std::all_of(name.begin(), name.end(), usable))
      return broken("http_api_response_headers: \"" + name + "\" is not a valid HTTP header name");
    for (const auto own : kOwnHeaders)
      if (net::http::same_name(name, own))
        return broken("http_api_response_headers: " + name + " is set by the agent itself");
  }
  return Unit{};
}

Status check_range(std::string_view name, double value, double low, double high) {
  if (value >= low && value <= high) return Unit{};
  const auto number = [](double n) { return core::hcl::format_number(n); };
  return broken(std::string(name) + " cannot be " + number(value) + ". Must be between " + number(low) +
                " and " + number(high));
}

Status check_at_least(std::string_view name, core::Duration value, core::Duration least) {
  if (value >= least) return Unit{};
  return broken(std::string(name) + " must be at least " + core::format_duration(least) + ", not " +
                core::format_duration(value));
}

Status check_logging(const Config& c) {
  if (c.log_rotate_bytes < 0) return broken("log_rotate_bytes must not be negative");
  if (c.log_rotate_duration.count() < 0) return broken("log_rotate_duration must not be negative");
  if (!is_syslog_facility(c.syslog_facility))
    return broken("syslog_facility: \"" + c.syslog_facility +
                  "\" is not a facility; use LOCAL0 to LOCAL7, DAEMON or USER");
  return Unit{};
}

Status check_addresses(const Config& c) {
  for (const auto& [name, port] :
       {std::pair{"ports.http", c.ports.http}, {"ports.rpc", c.ports.rpc}, {"ports.serf", c.ports.serf}})
    TRY(check_range(name, static_cast<double>(port), 1, 65535));
  if (c.ports.wireguard != 0)
    TRY(check_range("ports.wireguard", static_cast<double>(c.ports.wireguard), 1, 65535));
  if (c.ports.http == c.ports.rpc && c.server.enabled) return broken("ports.http and ports.rpc must differ");
  return check_joined(c);
}

bool given(const ServerJoin& join) { return !join.retry_join.empty() || !join.start_join.empty(); }

Status check_join(const Server& server) {
  const auto conflict = [](std::string_view key) {
    return broken("server_join and " + std::string(key) +
                  " cannot both be defined; prefer setting the server_join stanza");
  };
  if (given(server.join)) {
    if (!server.old_join.start_join.empty()) return conflict("start_join");
    if (!server.old_join.retry_join.empty()) return conflict("retry_join");
    if (server.old_join.retry_max != 0) return conflict("retry_max");
    if (server.old_join.retry_interval.count() != 0) return conflict("retry_interval");
  }
  if (!server.join.retry_join.empty() && !server.join.start_join.empty())
    return broken("retry_join and start_join cannot both be defined");
  return Unit{};
}

Status check_key(const Secret& key) {
  if (key.empty()) return Unit{};
  const auto parsed = net::secure::parse_key(key.text);
  return parsed.ok() ? Status(Unit{}) : core::within("Invalid encryption key", parsed.error());
}

Status check_schedulers(const Server& s) {
  if (const auto own = Schedulers::of(s).check(); !own.ok()) return broken("server." + own.error().detail);
  const auto& config = s.default_scheduler_config;
  if (config.algorithm != "binpack" && config.algorithm != "spread")
    return broken("scheduler_algorithm must be \"binpack\" or \"spread\", not \"" + config.algorithm + "\"");
  return Unit{};
}

Status check_server(const Server& s) {
  if (s.protocol_version < 1)
    return broken("Protocol version '" + std::to_string(s.protocol_version) +
                  "' too low. Must be in range: [1, 1]");
  if (s.protocol_version > 1)
    return broken("Protocol version '" + std::to_string(s.protocol_version) +
                  "' too high. Must be in range: [1, 1]");
  TRY(check_range("raft_multiplier", static_cast<double>(s.raft_multiplier), 1, 10));
  if (s.bootstrap_expect < 0) return broken("bootstrap_expect must not be negative");
  TRY(check_schedulers(s));
  if (s.event_buffer_size.value_or(0) < 0)
    return broken("Invalid Config, event_buffer_size must be non-negative");
  if (s.job_tracked_versions < 1) return broken("job_tracked_versions must be greater than 0");
  if (const auto size = s.job_max_source_size.bytes(); !size.ok())
    return core::within("job_max_source_size", size.error());
  if (s.job_gc_interval.count() <= 0) return broken("job_gc_interval should be greater than 0s");
  TRY(check_at_least("min_heartbeat_ttl", s.min_heartbeat_ttl, std::chrono::seconds(1)));
  TRY(check_at_least("heartbeat_grace", s.heartbeat_grace, core::Duration(0)));
  TRY(check_at_least("failover_heartbeat_ttl", s.failover_heartbeat_ttl, core::Duration(0)));
  TRY(check_at_least("restore_heartbeat_ttl", s.restore_heartbeat_ttl, core::Duration(0)));
  TRY(check_at_least("log_retention", s.log_retention, core::Duration(0)));
  if (const auto size = s.log_retention_size.bytes(); !size.ok())
    return core::within("log_retention_size", size.error());
  TRY(check_at_least("server.rebalance.interval", s.rebalance.interval, std::chrono::seconds(1)));
  TRY(check_range("server.rebalance.max_parallel", static_cast<double>(s.rebalance.max_parallel), 1, 1000));
  if (s.max_heartbeats_per_second <= 0) return broken("max_heartbeats_per_second must be positive");
  if (s.trailing_logs < 0 || s.snapshot_every < 1)
    return broken("trailing_logs must not be negative, snapshot_every must be positive");
  for (const auto& [name, value] : {std::pair{"node_gc_threshold", s.node_gc_threshold},
                                    {"job_gc_threshold", s.job_gc_threshold},
                                    {"eval_gc_threshold", s.eval_gc_threshold},
                                    {"batch_eval_gc_threshold", s.batch_eval_gc_threshold},
                                    {"deployment_gc_threshold", s.deployment_gc_threshold},
                                    {"csi_volume_claim_gc_threshold", s.csi_volume_claim_gc_threshold}})
    TRY(check_at_least(name, value, core::Duration(0)));
  if (s.gossip_profile != "lan" && s.gossip_profile != "wan")
    return broken("gossip_profile must be \"lan\" or \"wan\", not \"" + s.gossip_profile + "\"");
  TRY(check_key(s.encrypt));
  for (const auto& key : s.rpc_key.texts) TRY(check_key({key}));
  if (s.rpc_key.texts.size() > core::limits::kRpcKeysMax)
    return broken("rpc_key has more than " + std::to_string(core::limits::kRpcKeysMax) + " keys");
  return check_join(s);
}

Status check_reserved_ports(const Client& c) {
  const auto check = [](const std::string& name, const std::string& ports) {
    const auto parsed = parse_ports(ports);
    return parsed.ok() ? Status(Unit{}) : core::within(name, parsed.error());
  };
  for (const auto& network : c.host_networks)
    TRY(check("client.host_network \"" + network.name + "\": reserved_ports", network.reserved_ports));
  return check("client.reserved.reserved_ports", c.reserved.reserved_ports);
}

Status check_cores(const Client& c) {
  const auto check = [](const char* name, const std::string& cores) {
    const auto parsed = core::model::CoreSet::parse(cores);
    return parsed.ok() ? Status(Unit{}) : core::within(name, parsed.error());
  };
  TRY(check("client.reservable_cores", c.reservable_cores));
  return check("client.reserved.cores", c.reserved.cores);
}

Status check_artifact_limits(const ArtifactSettings& a) {
  const core::Duration none{};
  for (const auto& [name, value] :
       {std::pair{"http_read_timeout", a.http_read_timeout.value_or(none).count()},
        {"git_timeout", a.git_timeout.value_or(none).count()},
        {"s3_timeout", a.s3_timeout.value_or(none).count()},
        {"decompression_file_count_limit", a.decompression_file_count_limit.value_or(0)}})
    if (value < 0) return broken("client.artifact." + std::string(name) + " must not be negative");
  for (const auto& [name, size] : {std::pair{"http_max_size", a.http_max_size},
                                   {"decompression_size_limit", a.decompression_size_limit}})
    if (const auto bytes = size.bytes(); !size.empty() && !bytes.ok())
      return core::within("client.artifact." + std::string(name), bytes.error());
  return Unit{};
}

Status check_task_logs(const TaskLogs& logs) {
  const auto bad = [](const std::string& text) { return broken("client.task_logs." + text); };
  if (const auto bytes = logs.disk_budget.bytes(); !logs.disk_budget.empty() && !bytes.ok())
    return core::within("client.task_logs.disk_budget", bytes.error());
  if (logs.max_age && *logs.max_age <= core::Duration::zero()) return bad("max_age must be positive");
  if (!logs.journald_socket.empty() && !logs.journald) return bad("journald_socket needs journald = true");
  const auto& syslog = logs.syslog;
  const bool sets_tls =
      !(syslog.ca_file + syslog.cert_file + syslog.key_file + syslog.tls_server_name).empty();
  if (syslog.address.empty() && syslog.facility.empty() && !sets_tls) return Unit{};
  const auto address = core::logs::parse_syslog_address(syslog.address);
  if (!address.ok()) return bad("syslog.address " + address.error().detail);
  if (sets_tls && !address->tls)
    return bad("syslog has settings of TLS, so its address must begin with tls://");
  if (syslog.cert_file.empty() != syslog.key_file.empty())
    return bad("syslog needs both cert_file and key_file, or neither");
  if (!syslog.facility.empty() && !core::logs::syslog_facility(syslog.facility))
    return bad("syslog.facility must be a name such as daemon or local0, not " +
               core::quoted(syslog.facility));
  return Unit{};
}

Status check_cloud(const Client& c) {
  if (!c.cloud.empty() && std::find(std::begin(kClouds), std::end(kClouds), c.cloud) == std::end(kClouds)) {
    std::string known;
    for (const auto name : kClouds) known += (known.empty() ? "" : ", ") + std::string(name);
    return broken("client.cloud must be one of " + known + ", not " + core::quoted(c.cloud));
  }
  if (c.cloud_metadata_address.empty()) return Unit{};
  if (c.cloud.empty()) return broken("client.cloud_metadata_address needs client.cloud");
  const auto url = net::http::parse_url(c.cloud_metadata_address, 80);
  return url.ok() ? Status(Unit{}) : core::within("client.cloud_metadata_address", url.error());
}

// A failover always waits out the servers' lease, so a shorter one would only leave less time to reach them.
Status check_standby_lease(core::Duration lease) {
  using core::limits::kServersLease, core::limits::kStandbyLease;
  if (lease >= kServersLease && lease <= kStandbyLease) return Unit{};
  return broken(std::format("client.standby_lease must be from {} to {}, not {}",
                            core::format_duration(kServersLease), core::format_duration(kStandbyLease),
                            core::format_duration(lease)));
}

Status check_client(const Client& c) {
  TRY(check_standby_lease(c.standby_lease));
  TRY(check_artifact_limits(c.artifact));
  TRY(check_task_logs(c.task_logs));
  TRY(check_cloud(c));
  TRY(check_reserved_ports(c));
  TRY(check_cores(c));
  const auto first = c.min_dynamic_port == 0 ? 20000 : c.min_dynamic_port;
  const auto last = c.max_dynamic_port == 0 ? 32000 : c.max_dynamic_port;
  if (first < 1 || last > 65535 || first > last)
    return broken(std::format(
        "client.min_dynamic_port and max_dynamic_port must be a range within 1 to 65535, not {} to {}", first,
        last));
  if (!c.join.start_join.empty()) return broken("start_join is not supported for Nomad clients");
  for (const auto& [key, value] : c.meta)
    if (!usable_meta_key(key)) return broken("Invalid Client.Meta key: " + key);
  if (c.node_pool == "all")
    return broken("Invalid node pool: node is not allowed to register in node pool \"all\"");
  TRY(check_key(c.rpc_key));
  if (c.drain_on_shutdown && c.drain_on_shutdown->deadline.count() < 0)
    return broken("client.drain_on_shutdown.deadline must not be negative");
  TRY(check_range("client.client_min_port", static_cast<double>(c.client_min_port), 1, 65535));
  TRY(check_range("client.client_max_port", static_cast<double>(c.client_max_port),
                  static_cast<double>(c.client_min_port), 65535));
  TRY(check_range("client.gc_disk_usage_threshold", c.gc_disk_usage_threshold, 0, 100));
  TRY(check_range("client.gc_inode_usage_threshold", c.gc_inode_usage_threshold, 0, 100));
  for (const auto& [name, value] : {std::pair{"network_speed", c.network_speed},
                                    {"cpu_total_compute", c.cpu_total_compute},
                                    {"memory_total_mb", c.memory_total_mb},
                                    {"reserved.cpu", c.reserved.cpu},
                                    {"reserved.memory", c.reserved.memory_mb},
                                    {"reserved.disk", c.reserved.disk_mb}})
    if (value < 0) return broken("client." + std::string(name) + " must not be negative");
  return Unit{};
}

Status check_telemetry(const Telemetry& t) {
  for (const auto& rule : t.prefix_filter) {
    if (rule.empty()) return broken("Cannot have empty filter rule in prefix_filter");
    if (rule[0] != '+' && rule[0] != '-')
      return broken("Filter rule must begin with either '+' or '-': \"" + rule + "\"");
  }
  return Unit{};
}

Status check_consul(const Consul& c) {
  TRY(check_at_least("consul.timeout", c.timeout, std::chrono::milliseconds(1)));
  if (const auto where = consul_url(c); !where.ok()) return core::within("consul.address", where.error());
  return Unit{};
}

Status check_limits(const Limits& l) {
  if (l.https_handshake_timeout.value_or(core::Duration(0)).count() < 0)
    return broken("https_handshake_timeout must be >= 0");
  if (l.rpc_handshake_timeout.value_or(core::Duration(0)).count() < 0)
    return broken("rpc_handshake_timeout must be >= 0");
  if (l.http_request_timeout.value_or(core::Duration(0)).count() < 0)
    return broken("http_request_timeout must be >= 0");
  if (l.http_max_conns_per_client.value_or(0) < 0) return broken("http_max_conns_per_client must be >= 0");
  // As in Nomad, which reserves some of these connections.
  const auto rpc = l.rpc_max_conns_per_client.value_or(0);
  if (rpc != 0 && rpc <= 25)
    return broken("rpc_max_conns_per_client must be > 25; found: " + std::to_string(rpc));
  return Unit{};
}

Status check_autopilot(const Autopilot& a) {
  for (const auto& [name, value] : {std::pair{"last_contact_threshold", a.last_contact_threshold.count()},
                                    {"server_stabilization_time", a.server_stabilization_time.count()},
                                    {"max_trailing_logs", a.max_trailing_logs},
                                    {"min_quorum", a.min_quorum}})
    if (value < 0) return broken("autopilot." + std::string(name) + " must not be negative");
  return Unit{};
}

Status check_dns(const Dns& d) {
  TRY(check_range("dns.port", static_cast<double>(d.port), 1, 65535));
  for (const auto& recursor : d.recursors)
    if (const auto server = net::uv::parse_host_port(recursor, 53);
        !server.ok() || !net::uv::is_ip(server->host))
      return broken("dns.recursors: " + core::quoted(recursor) +
                    " is not an IP address, with or without a port");
  if (!net::uv::is_ip(d.address)) return broken("dns.address: \"" + d.address + "\" is not an IP address");
  const auto fits = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '.';
  };
  if (!std::all_of(d.domain.begin(), d.domain.end(), fits) || d.domain.starts_with('.') ||
      d.domain.ends_with('.') || d.domain.find("..") != d.domain.npos)
    return broken("dns.domain: \"" + d.domain + "\" is not a valid domain name, such as \"nomad\"");
  return Unit{};
}

Status check_tls(const Tls& t) {
  if (t.rpc && (t.ca_file.empty() || t.cert_file.empty() || t.key_file.empty()))
    return broken("tls.rpc needs a CA and a certificate: tls.ca_file, tls.cert_file and tls.key_file");
  if (t.verify_https_client && !t.http)
    return broken("tls.verify_https_client needs tls.http: without it the HTTP port asks for no certificate");
  if (t.verify_server_hostname && !t.http && t.ca_file.empty())
    return broken("tls.verify_server_hostname needs tls.rpc or tls.http: without them no name is verified");
  if (!t.http) return Unit{};
  if (t.cert_file.empty() || t.key_file.empty())
    return broken("tls.http needs a certificate: tls.cert_file and tls.key_file");
  if (t.verify_https_client && t.ca_file.empty())
    return broken("tls.verify_https_client needs tls.ca_file, the CA that signs the clients' certificates");
  return Unit{};
}

Status check_authority(const Config& c) {
  const auto& t = c.tls;
  const bool verified = t.http && t.rpc && t.verify_server_hostname;
  if (!t.ca_key_file.empty() && !(c.server.enabled && verified && c.acl.enabled))
    return broken(
        "tls.ca_key_file needs a server with tls.http, tls.rpc, tls.verify_server_hostname and acl.enabled: "
        "otherwise anybody could get a certificate");
  if (t.auto_renew && (!verified || (c.server.enabled && t.ca_key_file.empty())))
    return broken(
        "tls.auto_renew needs tls.http, tls.rpc and tls.verify_server_hostname, and on a server "
        "tls.ca_key_file");
  if (!t.subject_alt_names.empty() && (t.ca_key_file.empty() || !t.auto_renew))
    return broken(
        "tls.subject_alt_names needs tls.ca_key_file and tls.auto_renew: only a server that signs its own "
        "certificate can add names to it");
  for (const auto& name : t.subject_alt_names)
    if (const auto fit = net::tls::check_alt_name(name); !fit.ok())
      return broken("tls.subject_alt_names: " + fit.error().detail);
  if (t.certificate_ttl.count() == 0) return Unit{};
  if (t.ca_key_file.empty())
    return broken(
        "tls.certificate_ttl needs tls.ca_key_file: only a server that issues certificates uses it");
  return check_at_least("tls.certificate_ttl", t.certificate_ttl, std::chrono::seconds(5));
}

Status check_snapshot_schedule(const Config& c) {
  if (!c.snapshot_schedule) return Unit{};
  const auto& s = *c.snapshot_schedule;
  if (!c.server.enabled) return broken("snapshot_schedule needs server.enabled: only servers make backups");
  TRY(check_at_least("snapshot_schedule.every", s.every, core::limits::kBackupIntervalMin));
  if (s.every > core::limits::kBackupIntervalMax)
    return broken("snapshot_schedule.every must be at most a year");
  TRY(check_range("snapshot_schedule.keep", static_cast<double>(s.keep), 1, core::limits::kBackupsKeptMax));
  const bool s3 = s.path.starts_with("s3://") && s.path.size() > 5 && s.path[5] != '/';
  if (s.path.empty() || (!s3 && s.path.find("://") != std::string::npos))
    return broken("snapshot_schedule.path must be a directory or s3://bucket/prefix");
  if (!s3 && !(s.s3_endpoint + s.s3_region + s.s3_access_key + s.s3_secret_key.text).empty())
    return broken("the s3_ settings of snapshot_schedule need a path that begins with s3://");
  if (s.s3_endpoint.empty()) return Unit{};
  const auto endpoint = net::http::parse_location(s.s3_endpoint);
  return endpoint.ok() ? Status(Unit{}) : core::within("snapshot_schedule.s3_endpoint", endpoint.error());
}

bool beyond_this_host(const std::string& ip) {
  return !ip.starts_with("127.") && ip != "::1" && ip != "localhost";
}

}  // namespace

bool usable_meta_key(std::string_view key) {
  return !key.empty() && key.front() != '.' && key.back() != '.' && key.find("..") == key.npos &&
         key.find_first_of(" ${}\"\t\n") == key.npos;
}

Status validate(const Config& c) {
  TRY(check_modes(c));
  TRY(check_names(c));
  TRY(check_logging(c));
  TRY(audit_of(c));
  TRY(check_headers(c.http_api_response_headers));
  TRY(check_addresses(c));
  TRY(check_server(c.server));
  TRY(check_client(c.client));
  TRY(driver_settings(c));
  TRY(check_telemetry(c.telemetry));
  TRY(check_consul(c.consul));
  TRY(check_dns(c.dns));
  TRY(check_atlas(c));
  TRY(check_limits(c.limits));
  TRY(check_autopilot(c.autopilot));
  TRY(check_snapshot_schedule(c));
  for (const auto* table : feature_tables(&Feature::agent))
    if (table->check_config != nullptr) TRY(table->check_config(c));
  TRY(check_authority(c));
  return check_tls(c.tls);
}

std::optional<std::string> unprotected(const Config& c, bool keyring) {
  const auto bound = [&](const std::string& specific) {
    return beyond_this_host(specific.empty() ? c.bind_addr : specific);
  };
  if (c.tls.rpc && !c.tls.rpc_upgrade_mode) {
    if (!c.server.enabled || !c.server.encrypt.empty() || keyring || !bound(c.addresses.serf))
      return std::nullopt;
    return "no server.encrypt key is set: whoever reaches the gossip port can read and disturb the list of "
           "members, though not join the cluster";
  }
  if (c.server.enabled && c.server.encrypt.empty() && !keyring &&
      (bound(c.addresses.rpc) || bound(c.addresses.serf)))
    return "no server.encrypt key is set: whoever reaches the RPC or gossip port can pose as a member of the "
           "cluster";
  if (c.client.enabled && !c.server.enabled && c.client.rpc_key.empty() && bound(c.addresses.http))
    return "no client.rpc_key is set: whoever is between this client and its servers can pose as either";
  return std::nullopt;
}

}  // namespace agent::config
