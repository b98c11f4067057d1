// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/member.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/assert.h"
#include "core/base/limits/cluster_names.h"
#include "core/base/text/ascii.h"
#include "core/base/text/url.h"
#include "core/model/job/properties.h"
#include "core/model/names/job_rules.h"

namespace core::model {
namespace {

// The group's service names, except those with variables, which only a node can interpolate.
std::set<std::string> plain_service_names(const TaskGroup& group, bool only_of_main_tasks) {
  std::set<std::string> out;
  const auto add = [&](const std::vector<Service>& services) {
    for (const auto& service : services)
      if (is_cluster_name(service.name)) out.insert(service.name);
  };
  add(group.services);
  for (const auto& task : group.tasks)
    if (!only_of_main_tasks || !task.lifecycle) add(task.services);
  return out;
}

bool has_any_service(const TaskGroup& group) {
  return !group.services.empty() ||
         std::ranges::any_of(group.tasks, [](const Task& task) { return !task.services.empty(); });
}

// A group with `allow` blocks also has a name in its job's scope: they may admit groups of the job that share
// no segment with it.
std::set<std::string> group_keys(const JobKey& job, const TaskGroup& group) {
  std::set<std::string> out;
  const auto& network = *cluster_network_of(group);
  const bool named = is_cluster_name(group.name);
  if (named && (network.segments.empty() || !network.allow.empty()))
    out.insert(name_key(job_scope(job), group.name));
  for (const auto& segment : network.segments) {
    const auto scope = segment_scope(job, segment);
    if (named) out.insert(name_key(scope, group.name));
    for (const auto& alias : segment.aliases) out.insert(name_key(scope, alias));
  }
  return out;
}

std::set<std::string> project_keys(const Job& job, const TaskGroup& group) {
  std::set<std::string> out;
  for (const auto& segment : cluster_network_of(group)->segments) {
    const auto scope = project_scope(job, segment);
    if (scope.empty()) continue;
    if (is_cluster_name(group.name)) out.insert(name_key(scope, group.name));
    for (const auto& alias : segment.aliases) out.insert(name_key(scope, alias));
  }
  return out;
}

std::string project_prefix(std::string_view ns, std::string_view project) {
  return std::string(kProjectScopes) + percent_encode(ns) + "/" + percent_encode(project) + "/";
}

// A replica of a Compose service is also PROJECT-SERVICE-N. The job does not list these names, since each
// belongs to one replica. While there is one instance, the job has the first
// name as an alias, and `job scale` does not remove it.
std::set<std::string> instance_keys(const Allocation& alloc, const TaskGroup& group) {
  const auto& job = *alloc.job;
  auto out = group_keys(key(job), group);
  // project_key() cannot tell the project from the ID of a job that `compose run` has made.
  if (job.meta.contains(kOneOffMeta)) out.merge(project_keys(job, group));
  const auto index = name_index(alloc.name);
  if (!properties_of(job).names_replicas || group.count.value_or(1) < 2 || !index || job.everywhere(group) ||
      group.tasks.empty() || !has_pinned_image(group.tasks.front()))
    return out;
  const auto stem = job.meta.at(kProjectMeta) + "-" + group.name + "-";
  const auto own = stem + std::to_string(*index + 1);
  for (const auto& segment : cluster_network_of(group)->segments) {
    const auto scope = segment_scope(key(job), segment);
    out.erase(name_key(scope, stem + "1"));
    if (*index < limits::kNamedReplicasMax && is_cluster_name(own)) out.insert(name_key(scope, own));
  }
  return out;
}

class InstanceReadiness {
 public:
  InstanceReadiness(const TaskGroup& group, const TaskStates& tasks, bool stopping) : group_(group) {
    const auto* presence = presence_in(tasks);
    // A variable could give a service the name of a host on the internet.
    if (presence != nullptr && has_any_service(group))
      for (const auto& name : presence->services)
        if (is_cluster_name(name) && name.find('.') == name.npos) listed_.insert(name);
    bool main_runs = false, main_waits = false;
    for (const auto& task : group.tasks) {
      const auto found = tasks.find(task.name);
      const auto status = found == tasks.end() ? TaskStatus::pending : found->second.state;
      runs_ |= status == TaskStatus::running;
      main_runs |= !task.lifecycle && status == TaskStatus::running;
      main_waits |= !task.lifecycle && status == TaskStatus::pending;
      if (found == tasks.end()) continue;
      for (const auto& check : found->second.checks) unpassed_[check.service] |= check.has_passed;
    }
    runs_ = runs_ && !stopping && presence != nullptr && !presence->address.empty();
    up_ = runs_ && main_runs && !main_waits;
  }

  const std::set<std::string>& listed() const { return listed_; }
  Readiness of_service(const std::string& name) const {
    if (!up_ || !listed_.contains(name)) return Readiness::coming;
    const auto failing = unpassed_.find(name);
    if (failing == unpassed_.end()) return Readiness::ready;
    return failing->second ? Readiness::down : Readiness::coming;
  }
  // A task is reported as running a moment before its services and their checks are.
  Readiness of_group() const {
    if (up_ && unpassed_.empty() && std::ranges::includes(listed_, plain_service_names(group_, true)))
      return Readiness::ready;
    return runs_ ? Readiness::running : Readiness::coming;
  }

 private:
  const TaskGroup& group_;
  std::set<std::string> listed_;
  std::map<std::string, bool> unpassed_;  // by service: whether a check that fails has passed before
  bool runs_ = false, up_ = false;
};

}  // namespace

std::string job_scope(const JobKey& job) {
  return "j/" + percent_encode(job.ns) + "/" + percent_encode(job.id.text) + "/";
}

std::string segment_scope(const JobKey& job, const Segment& segment) {
  return "n/" + percent_encode(job.ns) + "/" + (segment.shared ? "" : percent_encode(job.id.text)) + "/" +
         percent_encode(segment.name) + "/";
}

std::string service_scope(std::string_view ns) {
  return std::string(kServiceScopes) + percent_encode(ns) + "/";
}

std::string project_scope(const Job& job, const Segment& segment) {
  const auto project = job.meta.find(kProjectMeta);
  if (!segment.shared || project == job.meta.end()) return "";
  return project_prefix(job.ns, project->second) + percent_encode(segment.name) + "/";
}

std::string project_key(const NetworkMember& member, std::string_view key) {
  const auto shared = "n/" + percent_encode(member.ns) + "//";
  if (!key.starts_with(shared)) return "";
  return project_prefix(member.ns, member.job).append(key.substr(shared.size()));
}

std::string name_key(const std::string& scope, std::string_view name) { return scope + ascii::lower(name); }

std::vector<std::string> name_keys(const Job& job) {
  std::set<std::string> out;
  for (const auto& group : job.groups) {
    if (cluster_network_of(group) == nullptr) continue;
    out.merge(group_keys(key(job), group));
    out.merge(project_keys(job, group));
    for (const auto& name : plain_service_names(group, false))
      out.insert(name_key(service_scope(job.ns), name));
  }
  return {out.begin(), out.end()};
}

Record address_record(const std::string& key, Ipv4 address) {
  return {.kind = RecordKind::name_address,
          .name = key,
          .doc = {R"({"Address":")" + ipv4_text(address) + R"("})"},
          .create_index = {},
          .modify_index = {}};
}

std::optional<Ipv4> address_in(const Record& record) {
  auto members = from_json<std::map<std::string, std::string>>(record.doc.text);
  return members.ok() ? ipv4_from_text((*members)["Address"]) : std::nullopt;
}

std::optional<NetworkMember> member_of(const Allocation& alloc) {
  if (alloc.client_terminal() || cluster_network_of(alloc) == nullptr) return std::nullopt;
  auto out = member_of(alloc, alloc.task_states.unpack(), alloc.server_terminal());
  if (alloc.client_status == ClientStatus::unknown)
    for (auto& name : out.names) name.readiness = Readiness::down;
  return out;
}

NetworkMember member_of(const Allocation& alloc, const TaskStates& tasks, bool stopping) {
  ASSERT(alloc.job && alloc.job->group(alloc.task_group) != nullptr);
  const auto& group = *alloc.job->group(alloc.task_group);
  ASSERT(cluster_network_of(group) != nullptr);
  NetworkMember out{alloc.id, alloc.ns, alloc.job_id.text, alloc.job->parent_id, alloc.task_group};
  out.placed = alloc.create_index;
  if (const auto* presence = presence_in(tasks)) out.address = ipv4_from_text(presence->address).value_or(0);
  for (const auto& segment : cluster_network_of(group)->segments)
    out.segments.push_back(segment_scope(alloc.job_key(), segment));
  const InstanceReadiness instance(group, tasks, stopping);
  auto services = plain_service_names(group, false);
  services.insert(instance.listed().begin(), instance.listed().end());
  std::map<std::string, Readiness> names;
  for (const auto& key : instance_keys(alloc, group)) names[key] = instance.of_group();
  for (const auto& service : services) {
    names[name_key(service_scope(alloc.ns), service)] = instance.of_service(service);
    // The group's name hides the service's, so it stands for the service.
    if (!ascii::same_word(service, group.name)) continue;
    for (auto& [key, readiness] : names)
      if (key.ends_with(name_key("/", service))) readiness = instance.of_service(service);
  }
  for (const auto& [key, readiness] : names) out.names.push_back({key, readiness});
  return out;
}

}  // namespace core::model
