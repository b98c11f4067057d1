// SPDX-License-Identifier: MPL-2.0
// The `client` block. Zero means "not given"; defaults() says what applies then.
#pragma once

#include <string_view>

#include "agent/config/server.h"
#include "core/model/job/template.h"

namespace agent::config {

struct Reserved {
  std::int64_t cpu = 0, memory_mb = 0, disk_mb = 0;
  std::string reserved_ports, cores;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CPU", &Reserved::cpu);
    visit("MemoryMB", &Reserved::memory_mb);
    visit("DiskMB", &Reserved::disk_mb);
    visit("ReservedPorts", &Reserved::reserved_ports);
    visit("Cores", &Reserved::cores);
  }
};

struct HostVolume {
  static constexpr bool kMergedByName = true;
  std::string name, path;
  bool read_only = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &HostVolume::name);
    visit("Path", &HostVolume::path);
    visit("ReadOnly", &HostVolume::read_only);
  }
};

struct HostNetwork {
  std::string name, cidr, interface, reserved_ports;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &HostNetwork::name);
    visit("CIDR", &HostNetwork::cidr);
    visit("Interface", &HostNetwork::interface);
    visit("ReservedPorts", &HostNetwork::reserved_ports);
  }
};

struct TemplateSettings {
  Texts function_denylist;
  bool disable_file_sandbox = false;
  core::model::TemplateWait wait, wait_bounds;  // for templates without `wait`; limits for those with one
  core::Duration block_query_wait{}, vault_default_lease_duration{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FunctionDenylist", &TemplateSettings::function_denylist);
    visit("DisableSandbox", &TemplateSettings::disable_file_sandbox);
    visit("Wait", &TemplateSettings::wait);
    visit("WaitBounds", &TemplateSettings::wait_bounds);
    visit("BlockQueryWaitTime", &TemplateSettings::block_query_wait);
    visit("VaultDefaultLeaseDuration", &TemplateSettings::vault_default_lease_duration);
  }
};

// Limits of each artifact. Unset: the default; 0: no limit.
struct ArtifactSettings {
  std::optional<core::Duration> http_read_timeout, git_timeout, s3_timeout;
  Size http_max_size, decompression_size_limit;
  std::optional<std::int64_t> decompression_file_count_limit;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("HTTPReadTimeout", &ArtifactSettings::http_read_timeout);
    visit("HTTPMaxSize", &ArtifactSettings::http_max_size);
    visit("GitTimeout", &ArtifactSettings::git_timeout);
    visit("S3Timeout", &ArtifactSettings::s3_timeout);
    visit("DecompressionFileCountLimit", &ArtifactSettings::decompression_file_count_limit);
    visit("DecompressionSizeLimit", &ArtifactSettings::decompression_size_limit);
  }
};

struct LogSyslog {
  std::string address, facility, ca_file, cert_file, key_file, tls_server_name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Address", &LogSyslog::address);
    visit("Facility", &LogSyslog::facility);
    visit("CAFile", &LogSyslog::ca_file);
    visit("CertFile", &LogSyslog::cert_file);
    visit("KeyFile", &LogSyslog::key_file);
    visit("TLSServerName", &LogSyslog::tls_server_name);
  }
};

// Not in Nomad. Unset: the default.
struct TaskLogs {
  Size disk_budget;  // for the logs of removed allocations
  std::optional<core::Duration> max_age;
  Switch journald;
  std::string journald_socket;
  LogSyslog syslog;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DiskBudget", &TaskLogs::disk_budget);
    visit("MaxAge", &TaskLogs::max_age);
    visit("Journald", &TaskLogs::journald);
    visit("JournaldSocket", &TaskLogs::journald_socket);
    visit("Syslog", &TaskLogs::syslog);
  }
};

// The values of `client.cloud`.
inline constexpr std::string_view kClouds[] = {"aws", "azure", "digitalocean", "gce"};

struct DrainOnShutdown {                            // before a client leaves
  core::Duration deadline = std::chrono::hours(1);  // 0: no limit
  bool force = false;                               // stop allocations at once
  bool ignore_system_jobs = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Deadline", &DrainOnShutdown::deadline);
    visit("Force", &DrainOnShutdown::force);
    visit("IgnoreSystemJobs", &DrainOnShutdown::ignore_system_jobs);
  }
};

struct Client {
  bool enabled = false;
  std::string state_dir, alloc_dir, host_volumes_dir, host_volume_plugin_dir;
  std::string node_id, node_class, node_pool, network_interface;
  std::string service_address;     // not in Nomad
  Texts volume_backup_dirs;        // not in Nomad
  core::Duration standby_lease{};  // not in Nomad
  Texts servers;
  bool remember_servers = false;  // not in Nomad
  TextMap options, meta, chroot_env;
  std::int64_t network_speed = 0, cpu_total_compute = 0, memory_total_mb = 0;
  std::string reservable_cores;
  core::Duration max_kill_timeout{};
  bool max_kill_timeout_given = false;
  std::int64_t client_min_port = 0, client_max_port = 0;
  Reserved reserved;
  core::Duration gc_interval{};
  std::int64_t gc_parallel_destroys = 0, gc_max_allocs = 0;
  double gc_disk_usage_threshold = 0, gc_inode_usage_threshold = 0;
  Switch no_host_uuid;
  bool disable_remote_exec = false;
  TemplateSettings templates;
  ArtifactSettings artifact;
  TaskLogs task_logs;
  std::string cloud, cloud_metadata_address;  // not in Nomad, which asks the addresses of all clouds
  ServerJoin join;
  std::optional<DrainOnShutdown> drain_on_shutdown;
  std::vector<HostVolume> host_volumes;
  std::vector<HostNetwork> host_networks;
  Switch bind_wildcard_default_host_network;
  Secret rpc_key;  // not in Nomad: the key that servers with a cluster key give to their clients
  std::string cni_path, cni_config_dir, bridge_network_name, bridge_network_subnet, cgroup_parent;
  std::string bridge_network_subnet_ipv6;
  Switch bridge_network_hairpin_mode, bridge_network_direct_routing;
  std::int64_t min_dynamic_port = 0, max_dynamic_port = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Client::enabled);
    visit("StateDir", &Client::state_dir);
    visit("DrainOnShutdown", &Client::drain_on_shutdown);
    visit("RPCKey", &Client::rpc_key);
    visit("AllocDir", &Client::alloc_dir);
    visit("HostVolumesDir", &Client::host_volumes_dir);
    visit("HostVolumePluginDir", &Client::host_volume_plugin_dir);
    visit("VolumeBackupDirs", &Client::volume_backup_dirs, core::kOmittedIfUnused);
    visit("StandbyLease", &Client::standby_lease);
    visit("Servers", &Client::servers);
    visit("RememberServers", &Client::remember_servers);
    visit("NodeID", &Client::node_id);
    visit("NodeClass", &Client::node_class);
    visit("NodePool", &Client::node_pool);
    visit("Options", &Client::options);
    visit("Meta", &Client::meta);
    visit("ChrootEnv", &Client::chroot_env);
    visit("NetworkInterface", &Client::network_interface);
    visit("ServiceAddress", &Client::service_address);
    visit("NetworkSpeed", &Client::network_speed);
    visit("CpuCompute", &Client::cpu_total_compute);
    visit("MemoryMB", &Client::memory_total_mb);
    visit("ReservableCores", &Client::reservable_cores);
    visit("MaxKillTimeout", &Client::max_kill_timeout);
    visit("ClientMinPort", &Client::client_min_port);
    visit("ClientMaxPort", &Client::client_max_port);
    visit("Reserved", &Client::reserved);
    visit("GCInterval", &Client::gc_interval);
    visit("GCParallelDestroys", &Client::gc_parallel_destroys);
    visit("GCDiskUsageThreshold", &Client::gc_disk_usage_threshold);
    visit("GCInodeUsageThreshold", &Client::gc_inode_usage_threshold);
    visit("GCMaxAllocs", &Client::gc_max_allocs);
    visit("NoHostUUID", &Client::no_host_uuid);
    visit("DisableRemoteExec", &Client::disable_remote_exec);
    visit("TemplateConfig", &Client::templates);
    visit("Artifact", &Client::artifact);
    visit("TaskLogs", &Client::task_logs);
    visit("Cloud", &Client::cloud);
    visit("CloudMetadataAddress", &Client::cloud_metadata_address);
    visit("ServerJoin", &Client::join);
    visit("HostVolumes", &Client::host_volumes);
    visit("HostNetworks", &Client::host_networks);
    visit("BindWildcardDefaultHostNetwork", &Client::bind_wildcard_default_host_network);
    visit("CNIPath", &Client::cni_path);
    visit("CNIConfigDir", &Client::cni_config_dir);
    visit("BridgeNetworkName", &Client::bridge_network_name);
    visit("BridgeNetworkSubnet", &Client::bridge_network_subnet);
    visit("CgroupParent", &Client::cgroup_parent);
    visit("BridgeNetworkSubnetIPv6", &Client::bridge_network_subnet_ipv6);
    visit("BridgeNetworkHairpinMode", &Client::bridge_network_hairpin_mode);
    visit("BridgeNetworkDirectRouting", &Client::bridge_network_direct_routing);
    visit("MinDynamicPort", &Client::min_dynamic_port);
    visit("MaxDynamicPort", &Client::max_dynamic_port);
  }
};

// Whether jobs can read the node's metadata of this name, as ${meta.KEY}.
bool usable_meta_key(std::string_view key);

}  // namespace agent::config
