// SPDX-License-Identifier: MPL-2.0
#include "agent/config/later.h"
#include "agent/config/read.h"

namespace agent::config {

using core::hcl::BodyReader;
using core::hcl::Label;

namespace {

void read_join(BodyReader& in, ServerJoin& out) {
  in.attribute("retry_join", out.retry_join);
  in.attribute("start_join", out.start_join);
  in.attribute("retry_max", out.retry_max);
  in.attribute("retry_interval", out.retry_interval);
}

void read_scheduler_defaults(BodyReader& in, SchedulerDefaults& out, Texts& notes) {
  in.attribute("scheduler_algorithm", out.algorithm);
  in.attribute("memory_oversubscription_enabled", out.memory_oversubscription);
  in.attribute("reject_job_registration", out.reject_jobs);
  in.attribute("pause_eval_broker", out.pause);
  in.block("preemption_config", [&](BodyReader& block) {
    block.attribute("batch_scheduler_enabled", out.preempt_batch);
    block.attribute("service_scheduler_enabled", out.preempt_service);
    block.attribute("sysbatch_scheduler_enabled", out.preempt_sysbatch);
    block.attribute("system_scheduler_enabled", out.preempt_system);
  });
  read_later(in, "server.default_scheduler_config", notes);
}

void read_thresholds(BodyReader& in, Server& out) {
  in.attribute("node_gc_threshold", out.node_gc_threshold);
  in.attribute("job_gc_interval", out.job_gc_interval);
  in.attribute("job_gc_threshold", out.job_gc_threshold);
  in.attribute("batch_eval_gc_threshold", out.batch_eval_gc_threshold);
  in.attribute("eval_gc_threshold", out.eval_gc_threshold);
  in.attribute("deployment_gc_threshold", out.deployment_gc_threshold);
  in.attribute("csi_volume_claim_gc_threshold", out.csi_volume_claim_gc_threshold);
  in.attribute("csi_plugin_gc_threshold", out.csi_plugin_gc_threshold);
  in.attribute("heartbeat_grace", out.heartbeat_grace);
  in.attribute("min_heartbeat_ttl", out.min_heartbeat_ttl);
  in.attribute("failover_heartbeat_ttl", out.failover_heartbeat_ttl);
  in.attribute("restore_heartbeat_ttl", out.restore_heartbeat_ttl);
  in.attribute("max_heartbeats_per_second", out.max_heartbeats_per_second);
}

void read_our_own(BodyReader& in, Server& out) {
  in.block("rebalance", [&](BodyReader& block) {
    block.attribute("enabled", out.rebalance.enabled);
    block.attribute("interval", out.rebalance.interval);
    block.attribute("max_parallel", out.rebalance.max_parallel);
  });
  in.attribute("static_peers", out.static_peers);
  in.attribute("cluster_name", out.cluster_name);
  in.attribute("gossip_profile", out.gossip_profile);
  in.attribute("rpc_key", out.rpc_key);
  in.attribute("require_encryption", out.require_encryption);
  in.attribute("log_retention", out.log_retention);
  in.attribute("log_retention_size", out.log_retention_size);
  in.attribute("trailing_logs", out.trailing_logs);
  in.attribute("raft_trailing_logs", out.trailing_logs);  // as Nomad calls them since 1.5
  in.attribute("snapshot_every", out.snapshot_every);
  in.attribute("raft_snapshot_threshold", out.snapshot_every);
}

void read_wait(BodyReader& in, core::model::TemplateWait& out) {
  in.attribute("min", out.min);
  in.attribute("max", out.max);
}

void read_templates(BodyReader& in, TemplateSettings& out, Texts& notes) {
  in.attribute("function_denylist", out.function_denylist);
  in.attribute("function_blacklist", out.function_denylist);
  in.attribute("disable_file_sandbox", out.disable_file_sandbox);
  in.attribute("block_query_wait", out.block_query_wait);
  in.attribute("vault_default_lease_duration", out.vault_default_lease_duration);
  in.block("wait", [&](BodyReader& block) { read_wait(block, out.wait); });
  in.block("wait_bounds", [&](BodyReader& block) { read_wait(block, out.wait_bounds); });
  for (const auto* retry : {"consul_retry", "nomad_retry", "vault_retry"}) {
    if (in.has(retry))
      notes.push_back("client.template." + std::string(retry) +
                      " has no effect: templates retry their queries without limit");
    in.ignore(retry);
  }
  read_later(in, "client.template", notes);
}

void read_artifact_limits(BodyReader& in, ArtifactSettings& out, Texts& notes) {
  in.attribute("http_read_timeout", out.http_read_timeout);
  in.attribute("http_max_size", out.http_max_size);
  in.attribute("git_timeout", out.git_timeout);
  in.attribute("s3_timeout", out.s3_timeout);
  in.attribute("decompression_file_count_limit", out.decompression_file_count_limit);
  in.attribute("decompression_size_limit", out.decompression_size_limit);
  read_later(in, "client.artifact", notes);
}

void read_task_logs(BodyReader& in, TaskLogs& out) {
  in.attribute("disk_budget", out.disk_budget);
  in.attribute("max_age", out.max_age);
  in.attribute("journald", out.journald);
  in.attribute("journald_socket", out.journald_socket);
  in.block("syslog", [&](BodyReader& block) {
    block.attribute("address", out.syslog.address);
    block.attribute("facility", out.syslog.facility);
    block.attribute("ca_file", out.syslog.ca_file);
    block.attribute("cert_file", out.syslog.cert_file);
    block.attribute("key_file", out.syslog.key_file);
    block.attribute("tls_server_name", out.syslog.tls_server_name);
  });
}

void read_reserved(BodyReader& in, Reserved& out, Texts& notes) {
  in.attribute("cpu", out.cpu);
  in.attribute("memory", out.memory_mb);
  in.attribute("disk", out.disk_mb);
  in.attribute("reserved_ports", out.reserved_ports);
  in.attribute("cores", out.cores);
  read_ignored(in, "iops", "client.reserved.iops", notes);
}

void read_limits_of_node(BodyReader& in, Client& out, Texts& notes) {
  in.attribute("network_interface", out.network_interface);
  in.attribute("service_address", out.service_address);
  in.attribute("network_speed", out.network_speed);
  in.attribute("cpu_total_compute", out.cpu_total_compute);
  in.attribute("memory_total_mb", out.memory_total_mb);
  in.attribute("reservable_cores", out.reservable_cores);
  auto kill_cap = core::Duration::min();
  in.attribute("max_kill_timeout", kill_cap);
  if (kill_cap != core::Duration::min()) {
    out.max_kill_timeout = kill_cap;
    out.max_kill_timeout_given = true;
  }
  in.attribute("client_min_port", out.client_min_port);
  in.attribute("client_max_port", out.client_max_port);
  in.attribute("gc_interval", out.gc_interval);
  in.attribute("gc_parallel_destroys", out.gc_parallel_destroys);
  in.attribute("gc_disk_usage_threshold", out.gc_disk_usage_threshold);
  in.attribute("gc_inode_usage_threshold", out.gc_inode_usage_threshold);
  in.attribute("gc_max_allocs", out.gc_max_allocs);
  in.block("reserved", [&](BodyReader& block) { read_reserved(block, out.reserved, notes); });
}

void read_host(BodyReader& in, Client& out) {
  in.labelled("host_volume", [&](const Label& label, BodyReader& block) {
    auto& volume = out.host_volumes.emplace_back();
    volume.name = label.text;
    if (!block.attribute("path", volume.path))
      block.error(label.range, "Missing required argument", "A host volume needs a path.");
    block.attribute("read_only", volume.read_only);
  });
  in.labelled("host_network", [&](const Label& label, BodyReader& block) {
    auto& network = out.host_networks.emplace_back();
    network.name = label.text;
    block.attribute("cidr", network.cidr);
    block.attribute("interface", network.interface);
    block.attribute("reserved_ports", network.reserved_ports);
  });
  in.attribute("host_volumes_dir", out.host_volumes_dir);
  in.attribute("host_volume_plugin_dir", out.host_volume_plugin_dir);
  in.attribute("volume_backup_dirs", out.volume_backup_dirs);
  in.attribute("standby_lease", out.standby_lease);
  in.attribute("bind_wildcard_default_host_network", out.bind_wildcard_default_host_network);
  in.attribute("cni_path", out.cni_path);
  in.attribute("cni_config_dir", out.cni_config_dir);
  in.attribute("bridge_network_name", out.bridge_network_name);
  in.attribute("bridge_network_subnet", out.bridge_network_subnet);
  in.attribute("bridge_network_subnet_ipv6", out.bridge_network_subnet_ipv6);
  in.attribute("bridge_network_hairpin_mode", out.bridge_network_hairpin_mode);
  in.attribute("bridge_network_direct_routing", out.bridge_network_direct_routing);
  in.attribute("min_dynamic_port", out.min_dynamic_port);
  in.attribute("max_dynamic_port", out.max_dynamic_port);
  in.attribute("cgroup_parent", out.cgroup_parent);
}

}  // namespace

void read_server(BodyReader& in, Server& out, Texts& notes) {
  in.attribute("enabled", out.enabled);
  in.attribute("authoritative_region", out.authoritative_region);
  in.attribute("bootstrap_expect", out.bootstrap_expect);
  in.attribute("data_dir", out.data_dir);
  in.attribute("protocol_version", out.protocol_version);
  in.attribute("raft_protocol", out.raft_protocol);
  in.attribute("raft_multiplier", out.raft_multiplier);
  in.attribute("num_schedulers", out.num_schedulers);
  in.attribute("enabled_schedulers", out.enabled_schedulers);
  in.attribute("rejoin_after_leave", out.rejoin_after_leave);
  // Not in unused.cpp, which cannot tell `false` from a setting that is not given.
  if (in.has("rejoin_after_leave") && !out.rejoin_after_leave)
    notes.push_back(
        "server.rejoin_after_leave = false has no effect: a server always joins the servers that it knew");
  in.attribute("encrypt", out.encrypt);
  in.attribute("non_voting_server", out.non_voting_server);
  in.attribute("redundancy_zone", out.redundancy_zone);
  in.attribute("upgrade_version", out.upgrade_version);
  in.attribute("license_path", out.license_path);
  in.attribute("enable_event_broker", out.enable_event_broker);
  in.attribute("event_buffer_size", out.event_buffer_size);
  read_thresholds(in, out);
  read_our_own(in, out);
  read_join(in, out.old_join);
  in.block("server_join", [&](BodyReader& block) { read_join(block, out.join); });
  in.block("default_scheduler_config",
           [&](BodyReader& block) { read_scheduler_defaults(block, out.default_scheduler_config, notes); });
  in.attribute("oidc_issuer", out.oidc_issuer);
  in.attribute("job_max_source_size", out.job_max_source_size);
  in.attribute("job_tracked_versions", out.job_tracked_versions);
  in.block("search", [&](BodyReader& block) {
    block.attribute("fuzzy_enabled", out.search.fuzzy_enabled);
    block.attribute("limit_query", out.search.limit_query);
    block.attribute("limit_results", out.search.limit_results);
    block.attribute("min_term_length", out.search.min_term_length);
  });
  read_later(in, "server", notes);
}

void read_client(BodyReader& in, Client& out, Texts& notes) {
  in.attribute("enabled", out.enabled);
  in.attribute("state_dir", out.state_dir);
  in.attribute("alloc_dir", out.alloc_dir);
  in.attribute("servers", out.servers);
  in.attribute("remember_servers", out.remember_servers);
  in.attribute("node_id", out.node_id);
  in.attribute("node_class", out.node_class);
  in.attribute("node_pool", out.node_pool);
  in.block("drain_on_shutdown", [&](BodyReader& block) {
    auto& drain = out.drain_on_shutdown.emplace();
    block.attribute("deadline", drain.deadline);
    block.attribute("force", drain.force);
    block.attribute("ignore_system_jobs", drain.ignore_system_jobs);
  });
  in.attribute("rpc_key", out.rpc_key);
  in.map("options", out.options);
  in.map("meta", out.meta);
  in.map("chroot_env", out.chroot_env);
  in.attribute("no_host_uuid", out.no_host_uuid);
  in.attribute("disable_remote_exec", out.disable_remote_exec);
  in.block("template", [&](BodyReader& block) { read_templates(block, out.templates, notes); });
  in.block("server_join", [&](BodyReader& block) { read_join(block, out.join); });
  in.block("artifact", [&](BodyReader& block) { read_artifact_limits(block, out.artifact, notes); });
  in.block("task_logs", [&](BodyReader& block) { read_task_logs(block, out.task_logs); });
  in.attribute("cloud", out.cloud);
  in.attribute("cloud_metadata_address", out.cloud_metadata_address);
  read_ignored(in, "stats", "client.stats", notes);
  read_limits_of_node(in, out, notes);
  read_host(in, out);
  read_later(in, "client", notes);
}

}  // namespace agent::config
