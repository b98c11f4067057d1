// SPDX-License-Identifier: MPL-2.0
#include "agent/server/server_options.h"

#include "agent/config/schedulers.h"

namespace agent::server {
namespace {

// How long a commit is announced late, in the hope that the next append can carry the news: a client that
// writes one entry after the other sends the next within about 300 us.
constexpr core::Duration kNewsWait = std::chrono::milliseconds(1);

core::model::SchedulerConfig scheduler_config(const config::SchedulerDefaults& given) {
  auto out = core::model::default_scheduler_config();
  const auto set = [](bool& setting, config::Switch wanted) { setting = wanted.value_or(setting); };
  out.algorithm = given.algorithm;
  set(out.memory_oversubscription, given.memory_oversubscription);
  set(out.reject_job_registration, given.reject_jobs);
  set(out.pause_eval_broker, given.pause);
  set(out.preemption.system, given.preempt_system);
  set(out.preemption.sysbatch, given.preempt_sysbatch);
  set(out.preemption.batch, given.preempt_batch);
  set(out.preemption.service, given.preempt_service);
  return out;
}

}  // namespace

core::Duration heartbeat_interval(const config::Config& config) {
  return core::raft::Config{}.heartbeat_interval * config.server.raft_multiplier;
}

core::server::Config server_config(const config::Config& config, const core::ServerId& id,
                                   bool cluster_created) {
  const auto& given = config.server;
  core::server::Config out;
  out.raft.self = id;
  out.raft.election_timeout *= given.raft_multiplier;
  out.raft.heartbeat_interval = heartbeat_interval(config);
  out.raft.news_wait = kNewsWait;
  out.pulse = 2 * out.raft.heartbeat_interval;
  out.region = config.region;
  out.scheduler = scheduler_config(given.default_scheduler_config);
  out.workers = config::Schedulers::of(given).threads();
  out.min_heartbeat_ttl = given.min_heartbeat_ttl;
  out.max_heartbeats_per_second = given.max_heartbeats_per_second;
  out.heartbeat_grace = given.heartbeat_grace;
  out.failover_heartbeat_ttl = given.failover_heartbeat_ttl;
  out.restore_heartbeat_ttl = given.restore_heartbeat_ttl;
  out.batch_eval_gc_threshold = given.batch_eval_gc_threshold;
  out.eval_gc_threshold = given.eval_gc_threshold;
  out.job_gc_threshold = given.job_gc_threshold;
  out.node_gc_threshold = given.node_gc_threshold;
  out.deployment_gc_threshold = given.deployment_gc_threshold;
  out.csi_claim_gc_threshold = given.csi_volume_claim_gc_threshold;
  out.gc_interval = given.job_gc_interval;
  if (given.rebalance.enabled.value_or(false))
    out.rebalance = {.interval = given.rebalance.interval,
                     .moves_max = static_cast<std::uint64_t>(given.rebalance.max_parallel)};
  out.network_range = config.first_network_range;
  out.snapshot_every = static_cast<std::uint64_t>(given.snapshot_every);
  out.versions_kept = static_cast<std::size_t>(given.job_tracked_versions);
  out.submission_bytes_max = given.job_max_source_size.bytes().value();
  out.token_lifetimes = {config.acl.token_min_expiration_ttl, config.acl.token_max_expiration_ttl};
  out.cluster_created = cluster_created;
  out.name = config.node_name;
  if (const auto& schedule = config.snapshot_schedule)
    out.backups = {.every = schedule->every, .keep = schedule->keep, .server = config.node_name};
  return out;
}

core::server::IdentitySettings identity_settings(const config::Config& config) {
  core::server::IdentitySettings out{
      .region = config.region, .issuer = config.server.oidc_issuer, .for_vault = {}};
  if (const auto& given = config.vault.default_identity) {
    auto& identity = out.for_vault.emplace();
    identity.name = core::model::kVaultIdentity;
    identity.audience = given->audience;
    identity.ttl = given->ttl;
    out.extra_vault_claims = given->extra_claims;
  }
  for (const auto& [given, identity] : {std::tie(config.consul.task_identity, out.for_consul_tasks),
                                        std::tie(config.consul.service_identity, out.for_consul_services)})
    if (given) {
      identity.emplace().audience = given->audience;
      identity->ttl = given->ttl;
    }
  return out;
}

}  // namespace agent::server
