// SPDX-License-Identifier: MPL-2.0
#include "agent/server/metrics/meters.h"

#include <type_traits>

#include "core/base/assert.h"
#include "core/server/feature_table.h"

namespace agent::server {
namespace {

namespace cs = core::server;

// The name of the metric in Nomad, made of its RPC endpoint and method.
template <class Command>
constexpr const char* name_of() {
  if constexpr (std::is_same_v<Command, cs::RegisterJob>) return "nomad.nomad.job.register";
  if constexpr (std::is_same_v<Command, cs::DeregisterJob>) return "nomad.nomad.job.deregister";
  if constexpr (std::is_same_v<Command, cs::EvaluateJob>) return "nomad.nomad.job.evaluate";
  if constexpr (std::is_same_v<Command, cs::RegisterNode>) return "nomad.nomad.client.register";
  if constexpr (std::is_same_v<Command, cs::UpdateNodeStatus>) return "nomad.nomad.client.update_status";
  if constexpr (std::is_same_v<Command, cs::DrainNode>) return "nomad.nomad.client.update_drain";
  if constexpr (std::is_same_v<Command, cs::SetEligibility>) return "nomad.nomad.client.update_eligibility";
  if constexpr (std::is_same_v<Command, cs::EvaluateNode>) return "nomad.nomad.client.evaluate";
  if constexpr (std::is_same_v<Command, cs::PurgeNode>) return "nomad.nomad.client.deregister";
  if constexpr (std::is_same_v<Command, cs::UpdateAllocs>) return "nomad.nomad.client.update_alloc";
  if constexpr (std::is_same_v<Command, cs::StopAlloc>) return "nomad.nomad.alloc.stop";
  if constexpr (std::is_same_v<Command, cs::UpdateServices>) return "nomad.nomad.service_registration.upsert";
  if constexpr (std::is_same_v<Command, cs::DeleteService>)
    return "nomad.nomad.service_registration.delete_by_id";
  if constexpr (std::is_same_v<Command, cs::SetVariable>) return "nomad.nomad.variables.apply";
  return nullptr;  // Nomad does not time it
}

}  // namespace

Meters::Meters(core::metrics::Registry& registry)
    : rpc_requests(registry.counter("nomad.nomad.rpc.request")),
      rpc_queries(registry.counter("nomad.nomad.rpc.query")),
      rpc_connections(registry.counter("nomad.nomad.rpc.accept_conn")),
      raft_applies(registry.counter("nomad.raft.apply")),
      became_leader(registry.counter("nomad.raft.state.leader")),
      became_candidate(registry.counter("nomad.raft.state.candidate")),
      became_follower(registry.counter("nomad.raft.state.follower")),
      raft_batch(registry.gauge("nomad.raft.leader.dispatchNumLogs")),
      raft_commit(registry.sample("nomad.raft.commitTime")),
      raft_dispatch(registry.sample("nomad.raft.leader.dispatchLog")),
      raft_contact(registry.sample("nomad.raft.leader.lastContact")),
      members_joined(registry.counter("nomad.serf.member.join")),
      members_failed(registry.counter("nomad.serf.member.failed")),
      members_left(registry.counter("nomad.serf.member.left")),
      members_updated(registry.counter("nomad.serf.member.update")),
      service(registry.sample("nomad.nomad.worker.invoke_scheduler.service")),
      batch(registry.sample("nomad.nomad.worker.invoke_scheduler.batch")),
      system(registry.sample("nomad.nomad.worker.invoke_scheduler.system")),
      plan_submit(registry.sample("nomad.nomad.plan.submit")),
      loop_turn(registry.sample("nomad.nomad.loop.longest_turn")),
      loop_wait(registry.sample("nomad.nomad.loop.longest_wait")),
      loop_refused(registry.counter("nomad.nomad.loop.refused")) {
  for (std::size_t i = 0; i < loop_busy.size(); ++i)
    loop_busy[i] = registry.counter("nomad.nomad.loop.busy." + std::string(words(cs::Activity{})[i]));
  cs::CommandKinds::each([&]<class T>(std::type_identity<T>) {
    if (const char* name = name_of<T>()) commands[cs::CommandKinds::kIndexOf<T>] = registry.sample(name);
  });
  cs::QueryKinds::each([&]<class T>(std::type_identity<T>) {
    queries[cs::QueryKinds::kIndexOf<T>] = registry.sample("nomad.nomad." + std::string(T::kInfo.metric));
  });
  core::each_row(&core::Feature::server, &cs::FeatureTable::queries, [&](const cs::QueryRow& row) {
    feature_queries[&row] = registry.sample("nomad.nomad." + std::string(row.info->metric));
  });
}

const core::metrics::Sample& Meters::scheduler(std::string_view type) const {
  return type == "service" ? service : type == "batch" ? batch : system;
}

}  // namespace agent::server
