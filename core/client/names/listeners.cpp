// SPDX-License-Identifier: MPL-2.0
#include "core/client/names/listeners.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/model/job/ingress.h"

namespace core::client::names {
namespace {

constexpr Duration kListenerAwaited = 15s, kListenerLooksApart = 2s;
constexpr std::size_t kListenersShown = 5;

// By the port inside the group's network, each with its service.
std::map<std::int64_t, std::string> unchecked_ingress_ports(const model::Allocation& alloc) {
  std::map<std::int64_t, std::string> out;
  const auto add = [&](const std::vector<model::Service>& services) {
    for (const auto& service : services) {
      if (service.ingress.empty() || !service.checks.empty()) continue;
      if (const auto number = parse_integer<std::uint16_t>(service.port_label))
        out.emplace(*number, service.name);
      for (const auto& network : alloc.shared->networks)
        for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
          for (const auto& port : *ports)
            if (port.label == service.port_label)
              out.emplace(port.to > 0 ? port.to : port.value, service.name);
    }
  };
  const auto& group = *alloc.job->group(alloc.task_group);
  add(group.services);
  for (const auto& task : group.tasks)
    if (!task.lifecycle || task.lifecycle->sidecar) add(task.services);
  return out;
}

// The first main task, once all of them run; else null.
const model::Task* task_of_running_group(const model::TaskGroup& group, const model::TaskStates& tasks) {
  const model::Task* out = nullptr;
  for (const auto& task : group.tasks) {
    if (task.lifecycle) continue;
    const auto state = tasks.find(task.name);
    if (state == tasks.end() || state->second.state != model::TaskStatus::running) return nullptr;
    if (out == nullptr) out = &task;
  }
  return out;
}

std::string closed_port_text(std::int64_t port, const std::string& service, const Listeners& found) {
  const auto start = fmt::format("the ingress sends service {} to port {}, ", service, port);
  if (found.on_loopback.contains(port)) return start + "which is open only on the loopback address";
  if (found.open.empty()) return start + "but nothing listens there";
  std::vector<std::int64_t> others(found.open.begin(), found.open.end());
  others.resize(std::min(others.size(), kListenersShown));
  return start + fmt::format("but the group listens on {}", fmt::join(others, ", "));
}

}  // namespace

// A runtime such as gVisor keeps its sockets to itself.
bool ListenerWatch::concerns(const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && !group->networks.empty() &&
         group->networks.front().mode.is(model::NetworkMode::cluster, model::NetworkMode::bridge) &&
         model::has_ingress_block(*group) && std::ranges::none_of(group->tasks, [](const model::Task& task) {
           return task.config.contains("runtime");
         });
}

void ListenerWatch::see(const AllocId& id, const model::AllocPtr& alloc, const model::TaskStates& tasks,
                        Instant now) {
  const auto known = watched_.find(id);
  // A group that has lost its ingress block may still have the condition.
  const auto* group = alloc && alloc->job && (known != watched_.end() || concerns(*alloc))
                          ? alloc->job->group(alloc->task_group)
                          : nullptr;
  const auto* task = group != nullptr ? task_of_running_group(*group, tasks) : nullptr;
  if (task == nullptr) {
    watched_.erase(id);
    looks_.erase(id);
    return;
  }
  Watched next{unchecked_ingress_ports(*alloc), task->name, 0, now};
  for (const auto& [name, state] : tasks) next.restarts += state.restarts;
  if (known != watched_.end() && known->second.ports == next.ports && known->second.restarts == next.restarts)
    return;
  if (const auto* condition =
          model::find_condition(tasks.at(task->name).conditions, model::ConditionKind::port_closed))
    next.reported = condition->detail;
  if (!next.ports.empty() || next.reported) looks_.set(id, now + kListenerLooksApart);
  watched_[id] = std::move(next);
}

std::vector<ConditionChanged> ListenerWatch::judge(const AllocId& id, const Result<Listeners>& found,
                                                   Instant now) {
  const auto known = watched_.find(id);
  if (known == watched_.end()) return {};
  auto& watched = known->second;
  const auto closed = std::ranges::find_if(
      watched.ports, [&](const auto& one) { return !found.ok() || !found->open.contains(one.first); });
  std::optional<model::Condition> condition;
  if (closed != watched.ports.end()) {
    looks_.set(id, now + kListenerLooksApart);
    if (!found.ok() || now < watched.since + kListenerAwaited) return {};
    condition = {.kind = model::ConditionKind::port_closed,
                 .subject = std::to_string(closed->first),
                 .detail = closed_port_text(closed->first, closed->second, *found)};
    // Ports that come and go must not fill the log.
    if (watched.reported && now > watched.since + 4 * kListenerAwaited) return {};
  }
  const auto detail = condition ? std::optional(condition->detail) : std::nullopt;
  if (std::exchange(watched.reported, detail) == detail) return {};
  return {{{id, watched.task}, model::ConditionKind::port_closed, std::move(condition)}};
}

}  // namespace core::client::names
