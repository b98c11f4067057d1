// SPDX-License-Identifier: MPL-2.0
// Allocations as the API shows them: resources in the old form (Resources, TaskResources,
// SharedResources) and in the new one (AllocatedResources).
#include "core/api/v0/task_event.h"
#include "core/model/network/modes.h"

namespace core::model {
namespace {

using core::encode;

void append(std::vector<NetworkResource>& to, const std::vector<NetworkResource>& from) {
  to.insert(to.end(), from.begin(), from.end());
}

// The sum over the group and its tasks, for clients that read the old form.
Resources total(const Allocation& alloc) {
  Resources out = *alloc.shared;
  for (const auto& [task, resources] : *alloc.task_resources) {
    out.cpu += resources.cpu;
    out.memory_mb += resources.memory_mb;
    out.memory_max_mb += resources.memory_max_mb;
    out.disk_mb += resources.disk_mb;
    out.iops += resources.iops;
    append(out.networks, resources.networks);
  }
  return out;
}

void write_task(json::Writer& w, const Resources& r, const Held& held) {
  w.begin_object();
  w.key("Cpu");
  w.begin_object();
  w.key("CpuShares");
  w.int64(r.cpu);
  w.key("ReservedCores");
  encode(w, held.cores.list());
  w.end_object();
  w.key("Memory");
  w.begin_object();
  w.key("MemoryMB");
  w.int64(r.memory_mb);
  w.key("MemoryMaxMB");
  w.int64(r.memory_max_mb);
  w.end_object();
  w.key("Networks");
  encode(w, r.networks);
  w.key("Devices");
  encode(w, held.devices);
  w.end_object();
}

void write_port(json::Writer& w, const Port& port, const std::string& ip) {
  w.begin_object();
  w.key("Label");
  w.string(port.label);
  w.key("Value");
  w.int64(port.value);
  w.key("To");
  w.int64(port.to);
  w.key("HostIP");
  w.string(ip);
  if (!port.protocol.empty()) {
    w.key("Protocol");
    w.string(port.protocol.text());
  }
  if (port.count > 0) {
    w.key("Count");
    w.int64(port.count);
  }
  w.end_object();
}

void write_ports(json::Writer& w, const std::vector<NetworkResource>& networks) {
  if (networks.empty()) return w.null();
  w.begin_array();
  for (const auto& network : networks) {
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (network.publishes(port)) write_port(w, port, port.host_ip.empty() ? network.ip : port.host_ip);
  }
  w.end_array();
}

void write_lifecycles(json::Writer& w, const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  w.begin_object();
  for (const auto& [name, resources] : *alloc.task_resources) {
    w.key(name);
    std::optional<Lifecycle> lifecycle;
    if (group != nullptr)
      for (const auto& task : group->tasks)
        if (task.name == name) lifecycle = task.lifecycle;
    encode(w, lifecycle);
  }
  w.end_object();
}

void write_allocated(json::Writer& w, const Allocation& alloc) {
  w.begin_object();
  w.key("Tasks");
  w.begin_object();
  for (const auto& [name, resources] : *alloc.task_resources) {
    w.key(name);
    const auto held = alloc.held->find(name);
    write_task(w, resources, held == alloc.held->end() ? Held{} : held->second);
  }
  w.end_object();
  w.key("TaskLifecycles");
  write_lifecycles(w, alloc);
  w.key("Shared");
  w.begin_object();
  w.key("DiskMB");
  w.int64(alloc.shared->disk_mb);
  w.key("Networks");
  encode(w, alloc.shared->networks);
  w.key("Ports");
  write_ports(w, alloc.shared->networks);
  w.end_object();
  w.end_object();
}

// An allocation in the network of its node has no addresses of its own. Of others only the node knows them,
// except in the cluster network.
void write_network_status(json::Writer& w, const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return;
  if (const auto tasks = cluster_network_of(alloc) != nullptr ? alloc.task_states.unpack() : TaskStates();
      const auto* presence = presence_in(tasks)) {
    w.key("NetworkStatus");
    return w.raw(R"({"InterfaceName":"eth0","Address":)" + to_json(presence->address) +
                 R"(,"AddressIPv6":"","DNS":null})");
  }
  for (const auto& network : group->networks)
    if (!network.is_host()) return;
  w.key("NetworkStatus");
  w.raw(R"({"InterfaceName":"","Address":"","AddressIPv6":"","DNS":null})");
}

}  // namespace

std::string alloc_to_api(const Allocation& alloc, std::string_view job_json, Shape shape) {
  json::Writer w;
  w.begin_object();
  each_field(alloc, [&](std::string_view name, const auto& member) {
    using Member = std::remove_cvref_t<decltype(member)>;
    // v0.1.2 clients read Metrics without checking that it exists.
    if (core::detail::is_zero(member) && name != "Metrics") return;
    w.key(name);
    if constexpr (std::is_same_v<Member, PackedStates>)
      write_task_states(w, member.unpack());
    else
      encode(w, member);
  });
  w.key("Resources");
  encode(w, total(alloc));
  w.key("AllocatedResources");
  write_allocated(w, alloc);
  write_network_status(w, alloc);
  if (!job_json.empty()) {
    w.key("Job");
    w.raw(job_json);
  }
  w.end_object();
  return shape == Shape::current ? w.take() : to_v0_1_2(w.view()).value();
}

void write_alloc_stub(json::Writer& w, const Allocation& alloc, std::string_view job_type,
                      bool with_resources, bool with_task_states) {
  const auto member = [&](json::Name name, const auto& value) {
    w.field(name);
    encode(w, value);
  };
  w.begin_object();
  member("ID", alloc.id);
  member("EvalID", alloc.eval_id);
  member("Name", alloc.name);
  member("Namespace", alloc.ns);
  member("NodeID", alloc.node_id);
  member("NodeName", alloc.node_name);
  member("JobID", alloc.job_id);
  w.field("JobType");
  w.string(job_type);
  member("JobVersion", alloc.job_version);
  member("TaskGroup", alloc.task_group);
  member("DesiredStatus", alloc.desired_status);
  member("DesiredDescription", *alloc.desired_description);
  member("DesiredTransition", alloc.desired_transition);
  member("ClientStatus", alloc.client_status);
  member("ClientDescription", alloc.client_description);
  w.field("TaskStates");
  if (!with_task_states)
    w.null();
  else if (const auto stored = alloc.task_states.stored_json())
    w.raw(*stored);
  else
    write_task_states(w, alloc.task_states.unpack());
  w.field("DeploymentStatus");
  if (core::detail::is_zero(alloc.health))
    w.null();
  else
    encode(w, alloc.health);
  member("FollowupEvalID", *alloc.followup_eval);
  member("NextAllocation", *alloc.next_allocation);
  member("RescheduleTracker", alloc.reschedule_tracker);
  member("PreemptedAllocations", alloc.preempted_allocations);
  member("PreemptedByAllocation", *alloc.preempted_by);
  member("CreateIndex", alloc.create_index);
  member("ModifyIndex", alloc.modify_index);
  member("CreateTime", alloc.create_time);
  member("ModifyTime", alloc.modify_time);
  if (with_resources) {
    w.field("AllocatedResources");
    write_allocated(w, alloc);
  }
  w.end_object();
}

std::string alloc_stub_to_api(const Allocation& alloc, std::string_view job_type, bool with_resources,
                              bool with_task_states) {
  json::Writer w;
  write_alloc_stub(w, alloc, job_type, with_resources, with_task_states);
  return w.take();
}

}  // namespace core::model
