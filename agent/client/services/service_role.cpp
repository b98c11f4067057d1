// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/service_role.h"

#include <algorithm>
#include <utility>

#include "agent/discovery/consul_options.h"

namespace agent::client::services {
namespace {

// Why this agent cannot run a check that Consul could run; empty if it can.
std::string beyond_us(const Check& check) {
  if (check.as.type == "http" && !core::model::is_check_method(check.as.method))
    return "method " + check.as.method + " is only sent by Consul";
  return "";
}

// Number of all checks in the allocation's group.
std::size_t checks_of(const core::model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  if (group == nullptr) return 0;
  std::size_t count = 0;
  const auto add = [&](const std::vector<core::model::Service>& services) {
    for (const auto& service : services) count += service.checks.size();
  };
  add(group->services);
  for (const auto& task : group->tasks) add(task.services);
  return count;
}

// Whether its instances restart one after another, each when the checks of the one before it pass.
bool restarts_in_turn(const core::model::AllocPtr& alloc) {
  const auto* group =
      alloc == nullptr || alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  return group != nullptr && std::any_of(group->tasks.begin(), group->tasks.end(), [](const auto& task) {
           return std::any_of(task.templates.begin(), task.templates.end(),
                              [](const auto& file) { return file.change_mode == "rolling"; });
         });
}

std::string address_of(const core::model::Node& node) {
  return std::string(node.attributes.find("unique.network.ip-address").value_or(""));
}

}  // namespace

ServiceRole::ServiceRole(net::uv::Loop& loop, const config::Consul& consul, NodeDriver& node,
                         Gateway& servers, const core::Logger& logger)
    : loop_(loop),
      node_(node),
      servers_(servers),
      log_(logger.named("services")),
      checker_(loop, checker_hooks()) {
  auto options = discovery::consul_options(consul);
  if (options.ok())
    consul_ = std::make_unique<ConsulKeeper>(
        loop, std::move(*options), node.node().id,
        ConsulKeeper::Hooks{
            .complain = [this](const auto& complaint) { complain(complaint.alloc, complaint.trouble); },
            .tried =
                [this] {
                  look_at_all();
                  tell_of_consul();
                },
            .checks = [this](const auto& checks) { checker_.heard(checks); }},
        log_);
  else
    no_consul_ = options.error().detail;
  node_.follow([this](const std::vector<core::AllocId>& allocs) { on_step(allocs); });
  node_.know_checks([this](const core::AllocId& alloc) { return checker_.results(alloc); });
  look_at_all();
}

Checker::Hooks ServiceRole::checker_hooks() {
  return {.run_inside =
              [this](const core::client::TaskId& task, InsideCommand command,
                     std::function<void(CommandEnd)> done) {
                return node_.run_inside(task, std::move(command), std::move(done));
              },
          .report = [this](const std::string& check,
                           const Seen& seen) { consul_->report(check, seen.status, seen.output); },
          .runs = [this](const core::client::TaskId& task) { return runs(task); },
          .unhealthy =
              [this](const core::client::TaskId& task, const std::string& reason) {
                LOG(log_, warn, reason, {"alloc_id", task.alloc}, {"task", task.task});
                node_.tell(core::client::TaskUnhealthy{.task = task, .reason = reason});
              },
          .judged = [this](const core::AllocId& alloc) { judge(alloc); }};
}

// For an empty task name: whether no task is still starting. Some may have ended.
bool ServiceRole::runs(const core::client::TaskId& task) const {
  using core::client::Phase;
  const auto found = node_.runners().find(task.alloc);
  if (found == node_.runners().end()) return false;
  const auto& runner = found->second;
  if (!task.task.empty())
    return runner.task(task.task) != nullptr && runner.task(task.task)->phase() == Phase::running;
  bool all = true;
  runner.each_task([&](const std::string& name, const auto&) {
    const auto phase = runner.task(name)->phase();
    all = all && (phase == Phase::running || phase == Phase::dead);
  });
  return all;
}

void ServiceRole::on_step(const std::vector<core::AllocId>& allocs) {
  if (!native_ && node_.heard_at()) {
    native_ = std::make_unique<NativeKeeper>(loop_, node_.node(), servers_, log_);
    return look_at_all();
  }
  for (const auto& alloc : allocs) look_at(alloc);
}

void ServiceRole::look_at_all() {
  for (const auto& [alloc, runner] : node_.runners()) look_at(alloc);
}

Wanted ServiceRole::wanted_of(const core::AllocId& alloc) {
  const auto runner = node_.runners().find(alloc);
  if (runner == node_.runners().end()) return {};
  const auto group = node_.address({alloc, ""});
  return wanted(runner->second,
                {.node_address = address_of(node_.node()),
                 .env = [&](const std::string& task) { return node_.env(runner->second.alloc(), task); },
                 .task_address =
                     [&](const std::string& task) {
                       return node_.address({alloc, task});
                     },
                 .group_address = group ? group->ip : ""});
}

void ServiceRole::follow_consul(std::function<void(bool there)> told) {
  on_consul_ = std::move(told);
  tell_of_consul();
}

void ServiceRole::tell_of_consul() const {
  if (const auto there = has_consul(); there && on_consul_) on_consul_(*there);
}

// Empty: not known yet.
std::optional<bool> ServiceRole::has_consul() const {
  return consul_ ? consul_->there() : std::optional(false);
}

std::optional<bool> ServiceRole::in_consul(const Instance& instance) const {
  if (!instance.provider.empty()) return instance.provider == core::model::kConsul;
  return has_consul();
}

void ServiceRole::look_at(const core::AllocId& alloc) {
  auto all = wanted_of(alloc);
  const auto placed = node_.alloc(alloc);
  if (!placed) told_.erase(alloc);
  for (const auto& trouble : all.troubles) complain(alloc, trouble);
  std::vector<Instance> for_consul, native;
  std::size_t not_made = 0;
  for (auto& instance : all.instances) {
    const auto consul = in_consul(instance);
    if (!consul) {
      all.kept.insert(instance.id);
    } else if (*consul) {
      for_consul.push_back(std::move(instance));
    } else {
      if (instance.address.empty())
        instance.address = address_of(node_.node());  // in Consul an empty address means that of the agent
      for (const auto& check : instance.checks)
        if (const auto why = beyond_us(check); !why.empty())
          ++not_made,
              complain(alloc, {instance.task, "Check " + core::quoted(check.as.name) + " of service " +
                                                  core::quoted(instance.name) + " is not made: " + why});
      std::erase_if(instance.checks, [](const Check& check) { return !beyond_us(check).empty(); });
      native.push_back(std::move(instance));
    }
  }
  if (placed)
    checker_.want(*placed, native, consul_ ? for_consul : std::vector<Instance>{});
  else
    checker_.forget(alloc);
  const auto runner = node_.runners().find(alloc);
  if (runner != node_.runners().end() && runner->second.health_awaited() && checks_of(*placed) > 0)
    awaited_[alloc].not_made = not_made;
  else
    awaited_.erase(alloc);
  judge(alloc);
  if (consul_)
    consul_->watch_checks(checker_.follows_consul([this](const core::AllocId& id) {
      return awaited_.contains(id) || restarts_in_turn(node_.alloc(id));
    }));
  if (native_) native_->want(alloc, native, all.kept);
  if (consul_) return consul_->want(alloc, std::move(for_consul), std::move(all.kept));
  for (const auto& instance : for_consul)
    complain(alloc, {instance.task, "Service " + core::quoted(instance.name) +
                                        " is not registered in Consul: " + no_consul_});
}

void ServiceRole::judge(const core::AllocId& alloc) {
  const auto found = awaited_.find(alloc);
  const auto placed = found == awaited_.end() ? nullptr : node_.alloc(alloc);
  if (!placed) return;
  auto& awaited = found->second;
  const bool good = checker_.all_good(alloc, checks_of(*placed) - awaited.not_made);
  if (awaited.good == good) return;
  awaited.good = good;
  node_.tell(core::client::ChecksJudged{.alloc = alloc, .good = good});
}

// Reports each error once per allocation.
void ServiceRole::complain(const core::AllocId& alloc, const Trouble& trouble) {
  if (!node_.runners().contains(alloc) || !told_[alloc].insert(trouble.text).second) return;
  LOG(log_, warn, trouble.text, {"alloc_id", alloc}, {"task", trouble.task});
  node_.tell(
      core::client::TaskRemark{.task = {alloc, trouble.task}, .type = "Services", .text = trouble.text});
}

void ServiceRole::settle(std::function<void()> done) {
  if (consul_)
    consul_->settle(std::move(done));
  else
    done();
}

}  // namespace agent::client::services
