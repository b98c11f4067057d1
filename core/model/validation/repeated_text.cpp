// SPDX-License-Identifier: MPL-2.0
#include "core/model/validation/repeated_text.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/model/log/event.h"

namespace core::model {
namespace {

// What each instance may repeat without counting towards the limit, so that ordinary jobs can have any count.
// Names get less: a scheduler holds them also for instances that find no place.
constexpr std::uint64_t kFreeNameBytes = 256, kFreeTextBytes = 2 * limits::kKiB;
// A string costs memory even if it is empty.
constexpr std::uint64_t kStringOverhead = 16;
// Replaced allocations and evaluations stay for a while, so a small group counts as this many instances. A
// system job counts as one on many nodes.
constexpr std::int64_t kFewestInstances = 64, kSystemInstances = 1000;
// For each task of a report.
constexpr std::size_t kReportedEntries = 64, kEventDetailBytes = 2 * limits::kReportedTextBytesMax;
constexpr std::size_t kExcerptBytes = 40;

void cut_text(std::string& text, std::size_t most = limits::kReportedTextBytesMax) {
  if (text.size() <= most) return;
  auto end = most - 3;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  text = text.substr(0, end) + "...";
}

// The bytes that one allocation of a group repeats, by the kind of text.
class GroupText {
 public:
  GroupText(const Job& job, const TaskGroup& group) : job_(job), group_(group) {
    for (const auto& other : job.after) add("after", other);
    for (const auto& other : group.after) add("after", other);
    add(job.constraints);
    add(group.constraints);
    add(group.networks);
    for (const auto& [name, volume] : group.volumes) {
      add("volume names", name);
      add("volume names", volume.source);
    }
    for (const auto& service : group.services) add(service, nullptr);
    for (const auto& task : group.tasks) add(task);
  }

  std::uint64_t name_bytes() const { return job_.id.text.size() + group_.name.size(); }
  std::uint64_t bytes() const { return total_; }
  // An allocation has the names twice: in its own name, and as references.
  std::uint64_t counted_bytes() const {
    return 2 * (std::max(name_bytes(), kFreeNameBytes) - kFreeNameBytes) +
           (std::max(total_, kFreeTextBytes) - kFreeTextBytes);
  }
  std::string_view largest_kind() const {
    const auto most = std::ranges::max_element(by_kind_, {}, [](const auto& one) { return one.second; });
    return most == by_kind_.end() || 2 * name_bytes() > most->second ? "the names of the job and the group"
                                                                     : most->first;
  }

 private:
  void count(std::string_view kind, std::uint64_t bytes) {
    by_kind_[kind] += bytes;
    total_ += bytes;
  }
  void add(std::string_view kind, const std::string& text) { count(kind, text.size() + kStringOverhead); }

  // Placement metrics quote each constraint that has ruled out a node.
  void add(const std::vector<Constraint>& constraints) {
    for (const auto& rule : constraints)
      count("constraints", rule.ltarget.size() + rule.operand.size() + rule.rtarget.size());
  }

  void add(const std::vector<NetworkResource>& networks) {
    for (const auto& network : networks) {
      for (const auto* text : {&network.hostname, &network.device, &network.cidr, &network.ip,
                               &network.dns.text, &network.cni.text})
        add("network settings", *text);
      count("network settings", network.mode.text().size());
      for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const auto& port : *ports)
          count("port labels", port.label.size() + port.host_network.size() + kStringOverhead);
    }
  }

  void add(const Task& task) {
    count("task names", 2 * (task.name.size() + kStringOverhead));  // with its resources, and with its state
    count("driver names", task.driver.size());
    add(task.constraints);
    if (task.resources) {
      add(task.resources->networks);
      count("devices", task.resources->devices.text.size());
    }
    for (const auto& service : task.services) add(service, &task);
  }

  // A registration's id contains the names of its owner, its service and its port.
  void add(const Service& service, const Task* task) {
    const auto expand = [&](const std::string& text) {
      count("services", expanded_size(text, task, true) + kStringOverhead);
    };
    count("services", job_.id.text.size() + (task != nullptr ? task->name : group_.name).size());
    for (const auto* text : {&service.name, &service.name, &service.port_label, &service.address})
      expand(*text);
    for (const auto* tags : {&service.tags, &service.canary_tags})
      for (const auto& tag : *tags) expand(tag);
    for (const auto* meta : {&service.meta, &service.canary_meta})
      for (const auto& [key, value] : *meta) expand(key), expand(value);
    for (const auto& check : service.checks) expand(check.name), expand(service.name);
  }

  // The size of the text after the client has replaced the variables that the job itself defines.
  std::uint64_t expanded_size(std::string_view text, const Task* task, bool with_env) {
    std::uint64_t size = text.size();
    for (auto at = text.find("${"); at != text.npos; at = text.find("${", at)) {
      const auto end = text.find('}', at);
      if (end == text.npos) break;
      size += variable_size(std::string(text.substr(at + 2, end - at - 2)), task, with_env);
      at = end;
    }
    return size;
  }

  std::uint64_t variable_size(const std::string& name, const Task* task, bool with_env) {
    constexpr std::string_view kMeta = "NOMAD_META_";
    if (name == "NOMAD_JOB_NAME") return job_.name.size();
    if (name == "NOMAD_JOB_ID" || name == "NOMAD_GROUP_NAME" || name == "NOMAD_ALLOC_NAME")
      return name_bytes();
    if (name == "NOMAD_TASK_NAME") return task != nullptr ? task->name.size() : 0;
    if (name.starts_with(kMeta)) {
      const auto key = name.substr(kMeta.size());
      for (const auto* meta : {task != nullptr ? &task->meta : &group_.meta, &group_.meta, &job_.meta})
        if (const auto found = meta->find(key); found != meta->end()) return found->second.size();
    }
    if (task == nullptr || !with_env) return 0;
    const auto found = task->env.find(name);
    if (found == task->env.end()) return 0;
    const auto [known, fresh] = env_sizes_.try_emplace(&found->second, 0);
    if (fresh) known->second = std::min<std::uint64_t>(expanded_size(found->second, task, false), UINT32_MAX);
    return known->second;
  }

  const Job& job_;
  const TaskGroup& group_;
  std::map<std::string_view, std::uint64_t> by_kind_;
  std::map<const std::string*, std::uint64_t> env_sizes_;
  std::uint64_t total_ = 0;
};

std::uint64_t instances_of(const Job& job, const TaskGroup& group) {
  const auto bounded = [](std::int64_t n) { return std::clamp<std::int64_t>(n, 0, limits::kGroupCountMax); };
  const auto canaries = group.update ? group.update->canary : job.update.canary;
  const auto count = bounded(group.count.value_or(1));
  return static_cast<std::uint64_t>(job.everywhere(group)
                                        ? std::max(count, std::int64_t{1}) * kSystemInstances
                                        : count + bounded(canaries));
}

// The groups share one minimum, since a job of many small groups has few allocations of each.
struct RepeatedText {
  double bytes = 0;  // a product of sizes and counts may not fit an integer
  const TaskGroup* largest = nullptr;
};
RepeatedText repeated_text(const Job& job) {
  RepeatedText out;
  double most = -1, one_instance = 0;
  for (const auto& group : job.groups) {
    const auto each = static_cast<double>(GroupText(job, group).counted_bytes());
    const auto all = each * static_cast<double>(std::max<std::uint64_t>(instances_of(job, group), 1));
    out.bytes += all;
    one_instance = std::max(one_instance, each);
    if (all > most) most = all, out.largest = &group;
  }
  out.bytes = std::max(out.bytes, one_instance * kFewestInstances);
  return out;
}

template <class T>
void keep_last(std::vector<T>& list, std::size_t most) {
  if (list.size() > most) list.erase(list.begin(), list.end() - static_cast<std::ptrdiff_t>(most));
}

std::size_t checks_in(const TaskGroup* group) {
  std::size_t count = 0;
  const auto add = [&](const std::vector<Service>& services) {
    for (const auto& service : services) count += service.checks.size();
  };
  if (group == nullptr) return 0;
  add(group->services);
  for (const auto& task : group->tasks) add(task.services);
  return count;
}

// Short details, such as the exit code, are always kept.
void trim_event(TaskEvent& event) {
  cut_text(event.type, limits::kIdBytesMax);
  cut_text(event.display_message);
  std::size_t entries = 0, bytes = 0;
  for (auto at = event.details.begin(); at != event.details.end();) {
    if (at->first.size() > limits::kIdBytesMax || ++entries > kReportedEntries) {
      at = event.details.erase(at);
      continue;
    }
    cut_text(at->second, bytes < kEventDetailBytes ? limits::kReportedTextBytesMax : kExcerptBytes);
    bytes += at->second.size();
    ++at;
  }
}

}  // namespace

Status check_repeated_text(const Job& job, const Job* stored) {
  const auto wanted = repeated_text(job);
  if (wanted.bytes <= limits::kRepeatedTextBytesMax) return Unit{};
  if (stored != nullptr && wanted.bytes <= repeated_text(*stored).bytes) return Unit{};
  const GroupText text(job, *wanted.largest);
  auto name = wanted.largest->name;
  cut_text(name, kExcerptBytes);
  return Error{Errc::rejected, "Task group " + quoted(name) + ": each allocation would repeat " +
                                   std::to_string(2 * text.name_bytes() + text.bytes()) +
                                   " bytes of text, mostly in " + std::string(text.largest_kind()) +
                                   ", and all allocations of a job may repeat at most " +
                                   std::to_string(limits::kRepeatedTextBytesMax / limits::kMiB) +
                                   " MiB: shorten that text, or lower the count"};
}

Status check_repeated_text(const Node& node) {
  const auto check = [](const char* what, std::initializer_list<const std::string*> texts) -> Status {
    for (const auto* text : texts)
      if (text->size() > limits::kIdBytesMax)
        return invalid("the node's " + std::string(what) + " may not be longer than " +
                       std::to_string(limits::kIdBytesMax) + " bytes");
    return Unit{};
  };
  for (const auto& network : node.resources.networks)
    TRY(check("network names and addresses",
              {&network.device, &network.cidr, &network.ip, &network.hostname}));
  for (const auto& group : node.devices) {
    TRY(check("device names", {&group.vendor, &group.type, &group.name}));
    for (const auto& device : group.devices) TRY(check("device ids", {&device.id}));
  }
  return Unit{};
}

bool registration_fits(const ServiceRegistration& service, const Allocation& alloc) {
  std::uint64_t bytes = service.id.size() + service.service_name.size() + service.address.size();
  for (const auto& tag : service.tags) bytes += tag.size() + kStringOverhead;
  for (const auto& [key, value] : service.meta) bytes += key.size() + value.size() + kStringOverhead;
  if (bytes <= kFreeTextBytes) return true;
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return false;
  const auto instances = std::max<std::uint64_t>(instances_of(*alloc.job, *group), kFewestInstances);
  return bytes <=
         kFreeTextBytes + limits::kRepeatedTextBytesMax / instances + GroupText(*alloc.job, *group).bytes();
}

void trim_report(AllocClientUpdate& report, const Allocation& alloc) {
  cut_text(report.client_description);
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  std::size_t strangers = 0;  // tasks that the job does not have
  std::erase_if(report.task_states, [&](const auto& task) {
    if (group != nullptr && std::ranges::find(group->tasks, task.first, &Task::name) != group->tasks.end())
      return false;
    return task.first.size() > limits::kIdBytesMax || ++strangers > kReportedEntries;
  });
  for (auto& [name, task] : report.task_states) {
    keep_last(task.events, limits::kTaskEventsKept);
    for (auto& event : task.events) trim_event(event);
    if (!task.checks.empty()) keep_last(task.checks, kReportedEntries + checks_in(group));
    for (auto& check : task.checks)
      for (auto* text : {&check.service, &check.check, &check.output}) cut_text(*text);
    if (task.template_change) {
      keep_last(task.template_change->sources, kReportedEntries);
      for (auto& source : task.template_change->sources) cut_text(source, limits::kIdBytesMax);
    }
    if (task.prefetched) cut_text(task.prefetched->error);
    trim_conditions(task.conditions);
  }
}

void trim_conditions(Conditions& conditions) {
  keep_last(conditions, words(ConditionKind{}).size());
  for (auto& condition : conditions)
    for (auto* text : {&condition.subject, &condition.detail}) cut_text(*text);
}

}  // namespace core::model
