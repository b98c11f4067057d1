// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/wanted.h"

namespace core::client::services {
namespace {

enum class Presence { down, attaching, up };

Presence presence_of_task(const AllocRunner& runner, const std::string& name) {
  const auto* task = runner.task(name);
  if (task == nullptr || runner.ending()) return Presence::down;
  if (task->phase() == Phase::attaching) return Presence::attaching;
  return task->phase() == Phase::running ? Presence::up : Presence::down;
}

Presence presence_of_group(const AllocRunner& runner) {
  if (runner.ending() || runner.done()) return Presence::down;
  if (!runner.preparing()) return Presence::up;
  bool searched = false;
  runner.each_task([&](const std::string& name, const auto&) {
    searched |= runner.task(name)->phase() == Phase::attaching;
  });
  return searched ? Presence::attaching : Presence::down;
}

void add(const std::vector<model::Service>& services, Presence presence, const Source& from, Wanted& out) {
  for (const auto& service : services) {
    if (presence == Presence::attaching) {
      out.kept.insert(instance_id(service, from));
      continue;
    }
    auto made = instance(service, from);
    if (made.ok())
      out.instances.push_back(std::move(*made));
    else
      out.errors.push_back(
          {from.task, "Service " + quoted(service.name) + " is not registered: " + made.error().detail});
  }
}

}  // namespace

Wanted wanted(const AllocRunner& runner, const Surroundings& node) {
  Wanted out;
  const auto& alloc = *runner.alloc();
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  if (group == nullptr) return out;
  const auto add_services = [&](const std::vector<model::Service>& services, Presence presence,
                                const std::string& task) {
    if (services.empty() || presence == Presence::down) return;
    const auto env = node.env(task);
    add(services, presence,
        {.alloc = alloc,
         .task = task,
         .replace = [&](std::string_view text) { return env.replace(text); },
         .places = {.node = node.node_address,
                    .task = task.empty() ? std::nullopt : node.task_address(task),
                    .group = node.group_address,
                    .group_ipv6 = node.group_ipv6,
                    .advertised = node.advertised},
         .canary = alloc.is_canary()},
        out);
  };
  add_services(group->services, presence_of_group(runner), "");
  for (const auto& task : group->tasks)
    add_services(task.services, presence_of_task(runner, task.name), task.name);
  return out;
}

}  // namespace core::client::services
