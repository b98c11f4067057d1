// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/services.h"

#include <algorithm>
#include <format>

#include "core/base/text/url.h"
#include "core/client/hooks/reaction.h"
#include "core/model/network/modes.h"
#include "core/model/network/routed_ports.h"

namespace core::client::services {
namespace {

// How often Consul is asked for its checks: if a deployment or check_restart waits for them, and otherwise.
constexpr Duration kCheckPollInterval = 1s, kCheckWatchInterval = 3s;

template <class Visit>
void each_service(const model::TaskGroup& group, Visit visit) {
  for (const auto& service : group.services) visit(service);
  for (const auto& task : group.tasks)
    for (const auto& service : task.services) visit(service);
}

template <class T>
Status status_of(const Result<T>& result) {
  return result.ok() ? ok_status() : Status(result.error());
}

}  // namespace

std::optional<AllocState> observe(const AllocRunner* runner, const Surroundings& node) {
  const auto* group = runner == nullptr ? nullptr : group_of(*runner->alloc());
  bool any = false;
  if (group != nullptr) each_service(*group, [&](const model::Service&) { any = true; });
  if (!any) return std::nullopt;
  AllocState state{runner->alloc(), wanted(*runner, node), {""}, runner->health_awaited(), node.node_address};
  bool starting = false;
  runner->each_task([&](const std::string& name, const model::TaskState& task) {
    const auto phase = runner->task(name)->phase();
    state.started_at = std::max(state.started_at, task.started_at.at);
    state.reported_checks.insert(state.reported_checks.end(), task.checks.begin(), task.checks.end());
    state.attaching |= phase == Phase::attaching;
    starting |= phase == Phase::starting;
    if (phase == Phase::running) state.running.insert(name);
    if (phase != Phase::running && phase != Phase::dead) state.running.erase("");
  });
  if (starting) state.started_at = {};
  return state;
}

Services::Services(Settings settings, Logger logger, Instant now)
    : settings_(std::move(settings)),
      log_(std::move(logger)),
      waits_(outbox_),
      checks_(outbox_),
      consul_(settings_.node, now),
      catalog_(now) {}

Output Services::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  detect_consul();
  checks_.wake(now);
  auto findings = checks_.take_findings();
  for (auto& restart : findings.restarts) {
    LOG(log_, warn, restart.reason, {"alloc_id", restart.task.alloc}, {"task", restart.task.task});
    out_.to_client.push_back(std::move(restart));
  }
  to_judge_.merge(findings.changed);
  for (const auto& id : std::exchange(to_judge_, {})) {
    judge_health(id);
    report_checks(id);
  }
  // The other channels ask their syncer what is due.
  for (const auto channel : waits_.take_due(now.at))
    if (channel == Channel::consul_checks) waits_.call(channel, CallConsul{"/v1/agent/checks"});
  advance_consul();
  advance_check_polls();
  advance_catalog();
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

// ---- allocations ---------------------------------------------------------------------------------

void Services::on(const AllocObserved& in) {
  if (in.state) {
    auto& alloc = allocs_[in.alloc];
    alloc.state = *in.state;
    return reconcile(in.alloc, alloc);
  }
  if (allocs_.erase(in.alloc) == 0) return;
  checks_.forget(in.alloc);
  consul_.set_wanted(in.alloc, {}, {});
  catalog_.set_wanted(in.alloc, {}, {});
}

void Services::reconcile(const AllocId& id, Alloc& alloc) {
  const auto& wanted = alloc.state.wanted;
  for (const auto& error : wanted.errors) report_error(id, error);
  std::vector<Instance> for_consul, native;
  auto kept = wanted.kept;
  alloc.checks_not_run = alloc.routed = 0;
  for (const auto& instance : wanted.instances) {
    const auto in_consul = instance.provider.empty() ? has_consul() : instance.provider == model::kConsul;
    if (in_consul.has_value() && instance.port_checks) ++alloc.routed;
    if (!in_consul)
      kept.insert(instance.id);
    else if (!*in_consul)
      native.push_back(for_catalog(id, alloc, instance));
    else if (settings_.consul_error.empty())
      for_consul.push_back(instance);
    else
      report_error(id, {instance.task, std::format("Service {} is not registered in Consul: {}",
                                                   quoted(instance.name), settings_.consul_error)});
  }
  checks_.set(alloc.state, native, for_consul, now_);
  catalog_.set_wanted(id, native, kept);
  consul_.set_wanted(id, std::move(for_consul), std::move(kept));
  to_judge_.insert(id);
  polls_checks_ = checks_.any_in_consul();
  awaits_checks_ = checks_.need_consul_results([this](const AllocId& other) {
    const auto& state = allocs_.at(other).state;
    const auto& tasks = group_of(*state.alloc)->tasks;
    return state.health_awaited || std::any_of(tasks.begin(), tasks.end(), hooks::restarts_in_turn);
  });
}

// In Consul an empty address means that of its agent, and checks may use any HTTP method.
Instance Services::for_catalog(const AllocId& id, Alloc& alloc, Instance instance) {
  if (instance.address.empty()) instance.address = alloc.state.node_address;
  alloc.checks_not_run += std::erase_if(instance.checks, [&](const Check& check) {
    if (check.as.type != model::CheckType::http || model::is_check_method(check.as.method)) return false;
    report_error(id,
                 {instance.task, std::format("Check {} of service {} is not run: only Consul sends method {}",
                                             quoted(check.as.name), quoted(instance.name), check.as.method)});
    return true;
  });
  if (const auto& more = instance.port_checks)
    instance.checks.insert(instance.checks.end(), more->begin(), more->end());
  return instance;
}

void Services::judge_health(const AllocId& id) {
  const auto found = allocs_.find(id);
  if (found == allocs_.end()) return;
  auto& alloc = found->second;
  if (!alloc.state.health_awaited) return alloc.reported_good.reset();
  std::size_t checks = 0;
  each_service(*group_of(*alloc.state.alloc), [&](const auto& service) { checks += service.checks.size(); });
  ASSERT(alloc.checks_not_run <= checks);
  // The checks of routed ports exist only once their services do.
  const auto routed = model::routed_services(*group_of(*alloc.state.alloc), alloc.state.alloc->is_canary());
  const bool good = alloc.routed >= routed.size() && checks_.all_pass(id, checks - alloc.checks_not_run) &&
                    !consul_.refuses(id);
  const bool failed_start = checks_.failed_start(id);
  if (std::exchange(alloc.reported_good, good) != good || failed_start)
    out_.to_client.push_back(ChecksJudged{id, good, failed_start});
}

void Services::report_checks(const AllocId& id) {
  const auto found = allocs_.find(id);
  if (found == allocs_.end() || found->second.state.attaching) return;
  auto& alloc = found->second;
  auto report = checks_.report(id);
  const auto unregistered = [&](const std::string& task, const std::string& why) {
    report.checks[task].push_back({.service = {}, .check = {}, .pending = false, .output = why});
  };
  for (const auto& error : alloc.state.wanted.errors) unregistered(error.task, error.text);
  if (consul_.refuses(id)) unregistered("", "Consul does not register a service: see the task's events");
  // At first the tasks may still have the checks that an earlier agent has reported.
  const bool same = alloc.reported_checks ? *alloc.reported_checks == report.checks
                                          : report.checks.empty() && alloc.state.reported_checks.empty();
  alloc.reported_checks = report.checks;
  if (model::cluster_network_of(*alloc.state.alloc) != nullptr)
    for (const auto& instance : alloc.state.wanted.instances) report.services.push_back(instance.name);
  const bool same_services = std::exchange(alloc.reported_services, report.services) == report.services;
  if (!same || !same_services) out_.to_client.push_back(std::move(report));
}

// Each error is reported once for an allocation.
void Services::report_error(const AllocId& id, const ServiceError& error) {
  const auto alloc = allocs_.find(id);
  if (alloc == allocs_.end() || !alloc->second.reported_errors.insert(error.text).second) return;
  LOG(log_, warn, error.text, {"alloc_id", id}, {"task", error.task});
  out_.to_client.push_back(TaskRemark{.task = {id, error.task}, .type = "Services", .text = error.text});
}

void Services::on(const Replied& in) {
  checks_.on_reply(in, now_);
  const auto channel = waits_.take_caller(in.call);
  if (channel == Channel::consul) on_consul_reply(in.as<std::string>());
  if (channel == Channel::consul_checks) on_consul_checks(in.as<std::string>());
  if (channel == Channel::catalog) on_catalog_reply(status_of(in.result));
}

// ---- Consul --------------------------------------------------------------------------------------

// Empty while it is not known whether the node has Consul.
std::optional<bool> Services::has_consul() const {
  if (!settings_.consul_error.empty()) return false;
  if (settings_.consul_configured || consul_.found()) return true;
  return consul_.tried() ? std::optional(false) : std::nullopt;
}

void Services::detect_consul() {
  if (std::exchange(consul_present_, has_consul()) == has_consul()) return;
  out_.consul_present = consul_present_;
  for (auto& [id, alloc] : allocs_) reconcile(id, alloc);
}

void Services::advance_consul() {
  if (!settings_.consul_error.empty() || waits_.in_call(Channel::consul)) return;
  const auto next = consul_.next(now_.at);
  if (!next) return waits_.until(Channel::consul, consul_.next_deadline());
  std::visit([this](const auto& request) { consul_call_ = request; }, *next);
  waits_.call(
      Channel::consul,
      std::visit(Overloaded{
                     [](const ConsulSyncer::Read&) { return CallConsul{"/v1/agent/services"}; },
                     [](const ConsulSyncer::Register& request) {
                       return CallConsul{"/v1/agent/service/register?replace-existing-checks=true",
                                         request.body,
                                         request.name,
                                         {request.alloc, request.task}};
                     },
                     [](const ConsulSyncer::Deregister& request) {
                       return CallConsul{"/v1/agent/service/deregister/" + percent_encode(request.id), ""};
                     },
                 },
                 *next));
}

void Services::on_consul_reply(const Result<std::string>& body) {
  std::visit(Overloaded{
                 [&](const ConsulSyncer::Read&) {
                   auto services = body.ok() ? decode_services(*body) : Result<AllInConsul>(body.error());
                   if (!services.ok()) return consul_.on_read(services, ChecksInConsul{}, now_.at);
                   consul_call_ = ReadingChecks{std::move(*services)};
                   waits_.call(Channel::consul, CallConsul{"/v1/agent/checks"});
                 },
                 [&](const ReadingChecks& state) {
                   const auto checks =
                       body.ok() ? decode_checks(*body) : Result<ChecksInConsul>(body.error());
                   consul_.on_read(state.services, checks, now_.at);
                   if (checks.ok()) checks_.on_consul_results(*checks, now_);
                 },
                 [&](const ConsulSyncer::Register& request) {
                   consul_.on_registered(request, status_of(body), now_.at);
                   to_judge_.insert(request.alloc);
                 },
                 [&](const ConsulSyncer::Deregister& request) {
                   consul_.on_deregistered(request, status_of(body), now_.at);
                 },
             },
             decltype(consul_call_)(std::move(consul_call_)));
  for (const auto& failure : consul_.take_errors()) report_error(failure.alloc, failure.error);
}

void Services::advance_check_polls() {
  if (!polls_checks_ || allocs_.empty()) return waits_.clear(Channel::consul_checks);
  if (!waits_.pending(Channel::consul_checks)) waits_.until(Channel::consul_checks, now_.at);
}

void Services::on_consul_checks(const Result<std::string>& body) {
  waits_.until(Channel::consul_checks, now_.at + (awaits_checks_ ? kCheckPollInterval : kCheckWatchInterval));
  const auto checks = body.ok() ? decode_checks(*body) : Result<ChecksInConsul>(body.error());
  if (!checks.ok()) return;
  checks_.on_consul_results(*checks, now_);
  consul_.on_checks(*checks, now_.at);
}

// ---- the cluster's own catalogue -----------------------------------------------------------------

void Services::on(const ServersReady&) {
  servers_ready_ = true;
  catalog_.resend(now_.at);
}

void Services::advance_catalog() {
  if (!servers_ready_ || waits_.in_call(Channel::catalog)) return;
  if (auto update = catalog_.next(now_.at))
    return waits_.call(Channel::catalog, UpdateCatalog{std::move(*update)});
  // A deadline in the past: the complete list waits for tasks that are being looked for.
  const auto deadline = catalog_.next_deadline();
  deadline > now_.at ? waits_.until(Channel::catalog, deadline) : waits_.clear(Channel::catalog);
}

void Services::on_catalog_reply(const Status& status) {
  const auto error = status.ok() ? std::string() : status.error().detail;
  if (std::exchange(catalog_error_, error) != error && !error.empty())
    LOG(log_, warn, "cannot register services with the servers; retrying", {"error", error});
  catalog_.on_answered(status, now_.at);
}

}  // namespace core::client::services
