// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/listeners.h"

#include <algorithm>
#include <format>

#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/features/network/model/member.h"
#include "core/model/job/ingress.h"
#include "core/model/network/routed_ports.h"

namespace core::client::names {
namespace {

constexpr Duration kListenerAwaited = 15s, kListenerLooksApart = 2s;
constexpr std::size_t kListenersShown = 5;

bool has_own_check(const model::Service& service, const std::string& label) {
  return std::ranges::any_of(service.checks, [&](const model::ServiceCheck& check) {
    return check.type != model::CheckType::script && check.name != model::kListensCheck &&
           (check.port_label.empty() ? service.port_label : check.port_label) == label;
  });
}

std::optional<std::int64_t> port_in_group(const model::Allocation& alloc, const std::string& label) {
  const bool published = model::cluster_network_of(alloc) == nullptr;
  for (const auto& network : alloc.shared->networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (port.label == label || (published && std::to_string(port.value) == label))
          return port.to > 0 ? port.to : port.value;
  return parse_integer<std::uint16_t>(label);
}

bool own_checks_pass(const model::TaskStates& tasks) {
  for (const auto& [name, task] : tasks)
    for (const auto& check : task.checks)
      if (check.check != model::kListensCheck) return false;
  return true;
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
  const auto start = std::format("the ingress sends service {} to port {}, ", service, port);
  if (found.on_loopback.contains(port)) return start + "which is open only on the loopback address";
  if (found.open.empty()) return start + "but nothing listens there";
  std::vector<std::int64_t> others(found.open.begin(), found.open.end());
  others.resize(std::min(others.size(), kListenersShown));
  return start + std::format("but the group listens on {}", join(others, ", "));
}

}  // namespace

// A runtime such as gVisor keeps its sockets to itself.
bool ListenerWatch::concerns(const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && !group->networks.empty() &&
         group->networks.front().mode.is(model::NetworkMode::cluster, model::NetworkMode::bridge) &&
         model::asks_for_ingress(*group) && std::ranges::none_of(group->tasks, [](const model::Task& task) {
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
  Watched next{{}, task->name, 0, now};
  for (const auto* service : model::routed_services(*group, alloc->is_canary())) {
    // A sidecar of the service mesh reaches its task on loopback.
    if (!service->connect.raw().text.empty()) continue;
    const auto routed = model::routed_ports(*service, alloc->is_canary());
    next.for_good |= routed.checked_once;
    for (const auto& label : routed.labels)
      if (const auto port = port_in_group(*alloc, label); port && !has_own_check(*service, label))
        next.ports.emplace(*port, service->name);
  }
  next.checks_pass = own_checks_pass(tasks);
  if (known != watched_.end()) known->second.checks_pass = next.checks_pass;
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
    if (!found.ok()) return {};
    if (!watched.checks_pass && !watched.reported) watched.since = now;
    const bool starting =
        !watched.was_open && found->open.empty() && !found->on_loopback.contains(closed->first);
    if (starting || now < watched.since + kListenerAwaited) return {};
    condition = {.kind = model::ConditionKind::port_closed,
                 .subject = std::to_string(closed->first),
                 .detail = closed_port_text(closed->first, closed->second, *found)};
    // Ports that come and go must not fill the log.
    if (watched.reported && now > watched.since + 4 * kListenerAwaited) return {};
  } else if (watched.for_good) {
    looks_.set(id, now + kListenerLooksApart);
    watched.since = now;
    watched.was_open = true;
  }
  const auto detail = condition ? std::optional(condition->detail) : std::nullopt;
  if (std::exchange(watched.reported, detail) == detail) return {};
  return {{{id, watched.task}, model::ConditionKind::port_closed, std::move(condition)}};
}

}  // namespace core::client::names
