// SPDX-License-Identifier: MPL-2.0
// The `server` block. Zero means "not given"; defaults() says what applies then.
#pragma once

#include "agent/config/values.h"

namespace agent::config {

struct ServerJoin {
  Texts retry_join, start_join;
  std::int64_t retry_max = 0;  // 0: no limit
  core::Duration retry_interval{};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("RetryJoin", &ServerJoin::retry_join);
    visit("StartJoin", &ServerJoin::start_join);
    visit("RetryMaxAttempts", &ServerJoin::retry_max);
    visit("RetryInterval", &ServerJoin::retry_interval);
  }
};

struct SchedulerDefaults {  // what a new cluster begins with
  std::string algorithm;    // "binpack" or "spread"
  Switch memory_oversubscription, preempt_batch, preempt_service, preempt_sysbatch, preempt_system,
      reject_jobs, pause;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("SchedulerAlgorithm", &SchedulerDefaults::algorithm);
    visit("MemoryOversubscriptionEnabled", &SchedulerDefaults::memory_oversubscription);
    visit("BatchSchedulerEnabled", &SchedulerDefaults::preempt_batch);
    visit("ServiceSchedulerEnabled", &SchedulerDefaults::preempt_service);
    visit("SysBatchSchedulerEnabled", &SchedulerDefaults::preempt_sysbatch);
    visit("SystemSchedulerEnabled", &SchedulerDefaults::preempt_system);
    visit("RejectJobRegistration", &SchedulerDefaults::reject_jobs);
    visit("PauseEvalBroker", &SchedulerDefaults::pause);
  }
};

struct Search {
  Switch fuzzy_enabled;
  std::int64_t limit_query = 0, limit_results = 0, min_term_length = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("FuzzyEnabled", &Search::fuzzy_enabled);
    visit("LimitQuery", &Search::limit_query);
    visit("LimitResults", &Search::limit_results);
    visit("MinTermLength", &Search::min_term_length);
  }
};

struct Rebalance {  // not in Nomad
  Switch enabled;
  core::Duration interval{};
  std::int64_t max_parallel = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Rebalance::enabled);
    visit("Interval", &Rebalance::interval);
    visit("MaxParallel", &Rebalance::max_parallel);
  }
};

struct Server {
  bool enabled = false;
  std::string authoritative_region, data_dir;
  std::int64_t bootstrap_expect = 0, protocol_version = 0, raft_protocol = 0, raft_multiplier = 0;
  std::optional<std::int64_t> num_schedulers;  // not given: 2
  Texts enabled_schedulers;
  core::Duration node_gc_threshold{}, job_gc_interval{}, job_gc_threshold{}, eval_gc_threshold{},
      deployment_gc_threshold{}, batch_eval_gc_threshold{};
  core::Duration csi_volume_claim_gc_threshold{}, csi_plugin_gc_threshold{};
  core::Duration heartbeat_grace{}, min_heartbeat_ttl{}, failover_heartbeat_ttl{};
  double max_heartbeats_per_second = 0;
  ServerJoin join;      // server_join
  ServerJoin old_join;  // the same keys directly in `server`, as before server_join existed
  bool rejoin_after_leave = false;
  Secret encrypt;
  bool non_voting_server = false;
  std::string redundancy_zone, upgrade_version, license_path;
  SchedulerDefaults default_scheduler_config;
  Switch enable_event_broker;
  std::optional<std::int64_t> event_buffer_size;
  Search search;
  Size job_max_source_size;  // of the text that is kept with a version of a job
  std::int64_t job_tracked_versions = 0;
  std::string oidc_issuer;  // the issuer that tokens of tasks name
  // Not in Nomad.
  Rebalance rebalance;
  core::Duration restore_heartbeat_ttl{};
  Texts static_peers;               // host:port of servers that are contacted without gossip
  std::string cluster_name;         // part of every gossip packet: servers of other clusters are ignored
  std::string gossip_profile;       // "lan" or "wan"
  Secrets rpc_key;                  // for RPC; the first proves who we are. Not given: the keys of gossip
  Switch require_encryption;        // do not start without a cluster key
  core::Duration log_retention{};   // how long the history reaches back
  Size log_retention_size;          // of what is kept for the history
  std::int64_t trailing_logs = 0;   // entries kept behind the newest snapshot
  std::int64_t snapshot_every = 0;  // entries between two snapshots
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &Server::enabled);
    visit("AuthoritativeRegion", &Server::authoritative_region);
    visit("BootstrapExpect", &Server::bootstrap_expect);
    visit("DataDir", &Server::data_dir);
    visit("ProtocolVersion", &Server::protocol_version);
    visit("RaftProtocol", &Server::raft_protocol);
    visit("RaftMultiplier", &Server::raft_multiplier);
    visit("NumSchedulers", &Server::num_schedulers);
    visit("EnabledSchedulers", &Server::enabled_schedulers);
    visit("NodeGCThreshold", &Server::node_gc_threshold);
    visit("JobGCInterval", &Server::job_gc_interval);
    visit("JobGCThreshold", &Server::job_gc_threshold);
    visit("BatchEvalGCThreshold", &Server::batch_eval_gc_threshold);
    visit("EvalGCThreshold", &Server::eval_gc_threshold);
    visit("DeploymentGCThreshold", &Server::deployment_gc_threshold);
    visit("CSIVolumeClaimGCThreshold", &Server::csi_volume_claim_gc_threshold);
    visit("CSIPluginGCThreshold", &Server::csi_plugin_gc_threshold);
    visit("HeartbeatGrace", &Server::heartbeat_grace);
    visit("MinHeartbeatTTL", &Server::min_heartbeat_ttl);
    visit("FailoverHeartbeatTTL", &Server::failover_heartbeat_ttl);
    visit("RestoreHeartbeatTTL", &Server::restore_heartbeat_ttl);
    visit("MaxHeartbeatsPerSecond", &Server::max_heartbeats_per_second);
    visit("ServerJoin", &Server::join);
    visit("DeprecatedServerJoin", &Server::old_join);
    visit("RejoinAfterLeave", &Server::rejoin_after_leave);
    visit("EncryptKey", &Server::encrypt);
    visit("NonVotingServer", &Server::non_voting_server);
    visit("RedundancyZone", &Server::redundancy_zone);
    visit("UpgradeVersion", &Server::upgrade_version);
    visit("LicensePath", &Server::license_path);
    visit("DefaultSchedulerConfig", &Server::default_scheduler_config);
    visit("EnableEventBroker", &Server::enable_event_broker);
    visit("EventBufferSize", &Server::event_buffer_size);
    visit("Search", &Server::search);
    visit("JobMaxSourceSize", &Server::job_max_source_size);
    visit("JobTrackedVersions", &Server::job_tracked_versions);
    visit("OIDCIssuer", &Server::oidc_issuer);
    visit("Rebalance", &Server::rebalance);
    visit("StaticPeers", &Server::static_peers);
    visit("ClusterName", &Server::cluster_name);
    visit("GossipProfile", &Server::gossip_profile);
    visit("RPCKey", &Server::rpc_key);
    visit("RequireEncryption", &Server::require_encryption);
    visit("LogRetention", &Server::log_retention);
    visit("LogRetentionSize", &Server::log_retention_size);
    visit("TrailingLogs", &Server::trailing_logs);
    visit("SnapshotEvery", &Server::snapshot_every);
  }
};

}  // namespace agent::config
