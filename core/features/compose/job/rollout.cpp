// SPDX-License-Identifier: MPL-2.0
// How many instances a service has, and how they are started, restarted and updated.
#include <algorithm>

#include "core/base/limits.h"
#include "core/features/compose/job/draft.h"
#include "core/model/alloc/kept_container.h"

namespace core::compose::drafting {
namespace {

// Docker restarts a container without limit. Here a new instance fails its deployment after this many
// consecutive restarts.
constexpr std::int64_t kQuickRestarts = 20;
constexpr Duration kRestartDelay = 2s, kYear = 24h * 365;
constexpr Duration kHealthyChecked = 1s, kHealthyUnchecked = 3s, kPullTime = 10min;

struct Restarts {
  enum class When { never, on_failure, always } when = When::never;
  std::int64_t most = 0;  // 0: no limit
  Duration delay = kRestartDelay, window = kYear;
};

Restarts read_restarts(Draft& draft, const Service& service) {
  using enum Restarts::When;
  Restarts out;
  const auto& policy = service["deploy"]["restart_policy"];
  const auto& written = is_given(policy) ? policy["condition"] : service["restart"];
  draft.take(service["restart"]);
  const auto word = draft.take(written).text.substr(0, written.text.find(':'));
  if (word == "always" || word == "unless-stopped" || word == "any" || (word.empty() && is_given(policy)))
    out.when = always;
  else if (word == "on-failure")
    out.when = on_failure;
  else if (word != "no" && word != "none")
    draft.refuse(written, is_given(policy) ? "must be none, on-failure or any"
                                           : "must be no, on-failure, always or unless-stopped");
  if (out.when == always && service["deploy"]["mode"].text.ends_with("-job")) out.when = on_failure;
  if (word.size() < written.text.size())
    out.most = Node::of(Node::Kind::string, written.text.substr(word.size() + 1), {}).integer();
  if (is_given(draft.take(policy["max_attempts"]))) out.most = policy["max_attempts"].integer();
  out.most = std::clamp<std::int64_t>(out.most, 0, 10000);
  out.delay = std::min<Duration>(draft.time(policy["delay"], kRestartDelay), 24h * 7);
  out.window = draft.time(policy["window"], kYear);
  return out;
}

// Whether `to` waits for `from`, directly or through others.
bool leads_to(const std::map<const Group*, std::set<const Group*>>& awaited, const Group* to,
              const Group* from) {
  std::set<const Group*> seen{to};
  for (std::vector<const Group*> open{to}; !open.empty();) {
    const auto next = awaited.find(open.back());
    open.pop_back();
    if (next == awaited.end()) continue;
    for (const auto* group : next->second)
      if (seen.insert(group).second) open.push_back(group);
  }
  return seen.contains(from);
}

// True if updates default to start-first: the group's only instance serves requests, which would fail during
// a gap, and the old and new instance would share neither data nor a port.
bool starts_first_unasked(const Group& group) {
  return group.routed && group.count == 1 && !group.every_node && !group.on_host && group.volumes.empty() &&
         group.host_path == nullptr && group.fixed_port == nullptr;
}

}  // namespace

void draft_count(Draft& draft, Group& group) {
  for (auto& service : group.services) {
    const auto& mode = draft.take(service["deploy"]["mode"]);
    const auto& replicas = draft.take(service["deploy"]["replicas"]);
    const auto& scale = draft.take(service["scale"]);
    const auto& given = replicas.is_null() ? scale : replicas;
    const bool every_node = mode.text.starts_with("global");
    if (mode.text != "global" && mode.text != "global-job" && mode.text != "replicated" &&
        mode.text != "replicated-job")
      draft.refuse(mode, "must be replicated, global, replicated-job or global-job");
    if (draft.take(service["deploy"]["endpoint_mode"]).text != "vip")
      draft.warn(service["deploy"]["endpoint_mode"],
                 "has no effect: the cluster network decides how names resolve");
    if (draft.facts.one_off) continue;
    if (&service != &group.owner()) {
      if ((!given.is_null() && given.integer() != group.count) || (every_node && !group.every_node))
        draft.refuse(given.is_null() ? mode : given,
                     "must be as for the service " + group.name + ", whose network this one uses");
    } else if (every_node) {
      group.every_node = true;
      draft.warn(given, "has no effect: a global service has one instance on each node");
    } else if (!given.is_null()) {
      group.count = given.integer();
      if (group.count < 0 || group.count > limits::kGroupCountMax)
        draft.refuse(given, "must be between 0 and " + std::to_string(limits::kGroupCountMax));
    }
  }
  if (group.every_node)
    group.block.flag("every_node");
  else
    group.block.number("count", group.count);
}

void draft_restart(Draft& draft, Service& service) {
  auto restarts = read_restarts(draft, service);
  if (draft.facts.one_off) restarts = {};
  service.may_complete = restarts.when != Restarts::When::always;
  service.restarts = restarts.when != Restarts::When::never && restarts.most == 0;
  service.task.flag("may_complete", service.may_complete && !draft.facts.one_off);
  if (&service != &service.group.owner())
    service.add("lifecycle").text("hook", "poststart").flag("sidecar", !service.may_complete);
  auto& block = service.add("restart");
  if (restarts.when == Restarts::When::never) {
    block.number("attempts", 0).text("mode", "fail");
    return;
  }
  const auto attempts = service.restarts ? kQuickRestarts : restarts.most;
  const auto least = std::max<Duration>(std::min<Duration>(restarts.delay, 24h) * attempts, 1min);
  block.number("attempts", attempts).time("delay", restarts.delay);
  block.time("interval", service.restarts ? least : std::max(restarts.window, least));
  block.text("mode", service.restarts ? "delay" : "fail");
  if (service.restarts) block.number("unhealthy_after", kQuickRestarts);
}

void draft_update(Draft& draft, Group& group) {
  const bool restarts = std::ranges::any_of(group.services, &Service::restarts);
  if (!restarts && !group.every_node)
    group.block.add("reschedule").number("attempts", 0).expression("unlimited", "false");
  for (auto& service : group.services) {
    const auto& deploy = service["deploy"];
    if (draft.facts.one_off)
      draft.take(deploy["update_config"]);
    else if (&service != &group.owner())
      draft.warn(deploy["update_config"],
                 "has no effect: the service is updated with " + group.name + ", whose network it uses");
    draft.warn(deploy["rollback_config"], "has no effect: a rollback follows update_config");
  }
  if (draft.facts.one_off) return;

  const auto& asked = group.owner()["deploy"]["update_config"];
  const auto& parallelism = draft.take(asked["parallelism"]);
  const auto all = group.every_node ? limits::kGroupCountMax : std::max<std::int64_t>(group.count, 1);
  const bool checked = std::ranges::all_of(group.services, &Service::checked);
  const auto healthy = draft.time(asked["monitor"], checked ? kHealthyChecked : kHealthyUnchecked) +
                       draft.time(asked["delay"], 0s);
  auto& update = group.block.add("update");
  update.number("max_parallel", parallelism.is_null()       ? 1
                                : parallelism.integer() > 0 ? parallelism.integer()
                                                            : all);
  update.time("min_healthy_time", healthy).time("healthy_deadline", kPullTime + group.start_period + healthy);
  update.time("progress_deadline", 0s);
  const auto& action = draft.take(asked["failure_action"]);
  update.flag("auto_revert", action.text == "rollback");
  if (action.text != "rollback" && action.text != "pause")
    draft.warn(action, "has no effect: an update stops at the first instance that fails");
  if (draft.take(asked["max_failure_ratio"]).number() != 0)
    draft.warn(asked["max_failure_ratio"], "has no effect: an update stops at the first instance that fails");
  const auto& order = draft.take(asked["order"]);
  if (!(is_given(order) ? order.text == "start-first" : starts_first_unasked(group)) || group.count == 0)
    return;
  if (group.fixed_port != nullptr || group.every_node || group.own_volumes)
    draft.warn(asked["order"],
               "an old instance stops first: the new one needs its node, its published port or its anonymous "
               "volume");
  else
    update.number("canary", group.count).flag("auto_promote");
}

void draft_dependencies(Draft& draft, const Services& services) {
  std::map<const Group*, std::set<const Group*>> awaited;
  std::map<Group*, std::set<std::string>> written;
  std::map<std::string, std::string> versions;
  for (const auto& [name, service] : services) {
    versions[name] = service->config.print() + service->task.print();
    for (const auto& part : service->parts) versions[name] += part.print();
  }
  for (const auto& [name, service] : services) {
    std::string restarted_with;
    for (const auto& use : draft.take((*service)["depends_on"]).children) {
      const auto found = services.find(use.key);
      // Skip a dependency that is optional, or that the command has left out.
      if (found == services.end()) continue;
      const auto& other = *found->second;
      const auto& condition = use["condition"].text;
      const std::string state = condition == "service_healthy"                  ? "healthy"
                                : condition == "service_completed_successfully" ? "complete"
                                                                                : "started";
      auto& group = service->group;
      if (state == "complete" &&
          (!other.may_complete || &other.group == &group || other.group.services.size() > 1)) {
        draft.refuse(use, use.key +
                              " never completes: it is always restarted, or shares a network; give it "
                              "restart: \"no\" and a network of its own");
      } else if (&other.group == &group) {
        if (state != "started" || use.key != group.name)
          draft.warn(use, "services that share a network start together, as soon as " + group.name + " runs");
      } else if (leads_to(awaited, &other.group, &group)) {
        draft.warn(use,
                   "is not waited for: services that share a network start together, and these would wait "
                   "for each other");
      } else {
        awaited[&group].insert(&other.group);
        written[&group].insert(other.group.name + ":" + state);
        if (use["required"].text == "false" && state != "started")
          draft.warn(use,
                     "is waited for although it is not required; use service_started to go on if it fails");
        if (use["restart"].is_true()) restarted_with += versions[use.key];
      }
    }
    // A task whose meta changes is replaced.
    if (!restarted_with.empty()) service->meta[model::kDependenciesMeta] = short_digest(restarted_with);
  }
  for (const auto& [group, texts] : written) group->block.list("depends_on", {texts.begin(), texts.end()});
}

}  // namespace core::compose::drafting
