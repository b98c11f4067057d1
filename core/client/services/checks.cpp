// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/checks.h"

#include <algorithm>

#include "core/base/text/url.h"
#include "core/base/text/utf8.h"

namespace core::client::services {
namespace {

constexpr std::size_t kReportedOutputBytes = 160;
constexpr Duration kReportAgainMin = 250ms, kReportAgainMax = 30s;
constexpr Duration kStartingInterval = 1s;
// Docker leaves a container alone for at least this long, or for its interval, and images count on that.
// RabbitMQ's check, run as root before the server, creates a cookie that the server cannot read.
constexpr Duration kFirstRunDelay = 5s;

std::string first_line(std::string_view output) {
  output.remove_prefix(std::min(output.find_first_not_of(" \t\r\n"), output.size()));
  return utf8::repaired(output.substr(0, std::min(output.find_first_of("\r\n"), kReportedOutputBytes)));
}

std::int64_t seconds_of(WallTime time) { return time.ns / 1'000'000'000; }

// Unset if nobody waits for the service's check.
std::optional<model::CheckSchedule> schedule_of(const Instance& instance) {
  if (!instance.meta.contains(model::kStartPeriodMeta)) return std::nullopt;
  const auto given = [&](const char* key) {
    const auto found = instance.meta.find(key);
    const auto time = parse_duration(found == instance.meta.end() ? "0s" : found->second);
    return time.ok() ? *time : Duration::zero();
  };
  return model::CheckSchedule{given(model::kCheckIntervalMeta), given(model::kStartPeriodMeta),
                              given(model::kStartIntervalMeta)};
}

}  // namespace

// The last run is at the end of the check's start_period, also if the image asks for a longer interval.
Duration Checks::Entry::starting_delay(Instant now) const {
  if (!schedule) return kStartingInterval;
  const auto delay = std::min(schedule->delay(now - started, image_schedule), *starting_until - now);
  return std::max(delay, kStartingInterval);
}

void Checks::set(const AllocState& state, const std::vector<Instance>& native,
                 const std::vector<Instance>& in_consul, Now now) {
  const auto& id = state.alloc->id;
  auto& alloc = allocs_[id];
  const auto ran = std::exchange(alloc.running, state.running);
  auto before = std::exchange(alloc.checks, {});
  for (const auto* instances : {&native, &in_consul})
    for (const auto& instance : *instances)
      for (const auto& check : instance.checks) {
        if (alloc.checks.contains(check.id)) continue;
        auto known = before.extract(check.id);
        const bool is_native = instances == &native;
        const bool same = known && known.mapped().check.restart == check.restart &&
                          (known.mapped().runner == Runner::agent) == is_native;
        alloc.checks.emplace(
            check.id, same ? std::move(known.mapped()) : make_entry(state, instance, check, is_native, now));
      }
  for (const auto& [check, entry] : before) cancel({id, check});
  for (auto& [check, entry] : alloc.checks) {
    const auto& task = entry.check.as.task_name;
    // Results from before a task's start do not count against it.
    if (entry.restart && !alloc.running.contains(task)) entry.restart->begin(now.at);
    if (entry.runner == Runner::agent_for_consul && alloc.running.contains(task) && !ran.contains(task))
      due_.set({id, check}, now.at);
    // A task that is restarted gets the period again.
    if (entry.check.as.start_period == Duration::zero()) continue;
    if (!alloc.running.contains(task) && !state.attaching) {
      entry.starting_until = Instant::max();
    } else if (alloc.running.contains(task) && entry.starting_until == Instant::max()) {
      entry.starting_until = now.at + entry.check.as.start_period;
      entry.started = now.at;
      if (const auto image = state.image_schedules.find(task); image != state.image_schedules.end())
        entry.image_schedule = image->second;
      const auto usual = std::min({kFirstRunDelay, entry.check.as.interval, entry.check.as.start_period});
      due_.set({id, check}, now.at + (entry.schedule ? entry.starting_delay(now.at) : usual));
    }
  }
  if (alloc.checks.empty()) allocs_.erase(id);
}

Checks::Entry Checks::make_entry(const AllocState& state, const Instance& instance, const Check& check,
                                 bool native, Now now) {
  const auto runner = native                                      ? Runner::agent
                      : check.as.type == model::CheckType::script ? Runner::agent_for_consul
                                                                  : Runner::consul;
  Entry entry{check, runner, {}, Verdict(check.as)};
  entry.result = {.id = check.id.substr(check.id.rfind('-') + 1),
                  .output = "nomad: waiting to run",
                  .group = state.alloc->name,
                  .task = instance.task,
                  .service = instance.name,
                  .check = check.as.name};
  entry.result.status = entry.verdict.status();
  entry.result.timestamp = seconds_of(now.wall);
  if (check.as.on_update == model::OnUpdate::ignore) entry.result.mode = "readiness";
  // A task that ran before this agent, or before it got this check, keeps the check's reported status until
  // there is a result.
  const auto reported = std::ranges::find_if(state.reported_checks, [&](const model::UnpassedCheck& one) {
    return one.service == instance.name && one.check == check.as.name;
  });
  const bool adopted = state.started_at.set() && now.wall - state.started_at > 2s;
  if (adopted && reported != state.reported_checks.end()) {
    entry.damper = Damper(reported->pending ? CheckStatus::pending : CheckStatus::failure);
    entry.reported_output = reported->output;
    entry.has_passed = reported->has_passed;
  } else if (adopted || entry.result.status == CheckStatus::success) {
    entry.damper = Damper(CheckStatus::success);
    if (check.once && !state.health_awaited) entry.result.status = CheckStatus::success;
  }
  if (check.as.start_period > Duration::zero() && entry.damper.reported() != CheckStatus::failure)
    entry.starting_until = Instant::max();
  // A task that has passed its check is not starting any more.
  if (entry.damper.reported() == CheckStatus::pending) entry.schedule = schedule_of(instance);
  if (check.restart) entry.restart.emplace(*check.restart, check.as.interval, now.at);
  const Key key{state.alloc->id, check.id};
  cancel(key);
  // Consul gives an instance to nobody until its script has passed.
  const bool at_once = runner == Runner::agent_for_consul && state.running.contains(check.as.task_name);
  if (runner != Runner::consul) due_.set(key, at_once ? now.at : now.at + check.as.interval / 2);
  return entry;
}

void Checks::cancel(const Key& key) {
  runs_.clear(key);
  reports_.clear(key);
  due_.erase(key);
}

void Checks::forget(const AllocId& id) {
  const auto gone = allocs_.extract(id);
  if (!gone) return;
  for (const auto& [check, entry] : gone.mapped().checks) cancel({id, check});
}

// A check that is still running when it is due again skips that turn.
void Checks::wake(Now now) {
  for (const auto& key : due_.take_due(now.at)) {
    const auto& entry = allocs_.at(key.first).checks.at(key.second);
    ASSERT(entry.runner != Runner::consul);
    if (entry.check.once && entry.result.status == CheckStatus::success) continue;
    const bool starting = entry.starting_until && entry.starting_until != Instant::max();
    due_.set(key, now.at + (starting ? entry.starting_delay(now.at) : entry.check.as.interval));
    if (!runs_.in_call(key)) runs_.call(key, RunCheck{key.first, entry.check});
  }
  for (const auto& key : reports_.take_due(now.at)) report_to_consul(key);
}

void Checks::on_reply(const Replied& reply, Now now) {
  // Consul refuses the result of a check that is not registered yet.
  if (const auto reported = reports_.take_caller(reply.call); reported && !reply.result.ok()) {
    auto& delay = allocs_.at(reported->first).checks.at(reported->second).report_delay;
    delay = std::clamp(2 * delay, kReportAgainMin, kReportAgainMax);
    reports_.until(*reported, now.at + delay);
  }
  const auto key = runs_.take_caller(reply.call);
  if (!key) return;
  auto& entry = allocs_.at(key->first).checks.at(key->second);
  auto outcome = reply.as<CheckOutcome>().value();
  if (entry.runner == Runner::agent_for_consul) {
    entry.for_consul = outcome;
    entry.report_delay = {};
    report_to_consul(*key);
  }
  entry.result.status_code = outcome.status_code;
  entry.result.output = std::move(outcome.output);
  if (outcome.status != CheckStatus::failure) {
    entry.starting_until.reset();
    entry.failed_start = false;
  } else if (entry.starting_until) {
    if (now.at < *entry.starting_until && entry.result.status == CheckStatus::pending) return;
    if (now.at >= *entry.starting_until) {
      entry.starting_until.reset();
      entry.failed_start = true;
      findings_.changed.insert(key->first);
    }
  }
  update_status(key->first, entry, entry.verdict.on_result(outcome.status), now);
}

void Checks::report_to_consul(const Key& key) {
  const auto& outcome = allocs_.at(key.first).checks.at(key.second).for_consul;
  const std::map<std::string, std::string> body{
      {"Status", outcome.status == CheckStatus::success   ? "passing"
                 : outcome.status == CheckStatus::warning ? "warning"
                                                          : "critical"},
      {"Output", outcome.output}};
  reports_.call(key, CallConsul{"/v1/agent/check/update/" + percent_encode(key.second), to_json(body)});
}

void Checks::on_consul_results(const ChecksInConsul& results, Now now) {
  for (auto& [id, alloc] : allocs_)
    for (auto& [check, entry] : alloc.checks) {
      const auto found = entry.runner == Runner::consul ? results.find(check) : results.end();
      if (found == results.end()) continue;
      const auto& word = found->second.status;
      entry.result.output = found->second.output;
      update_status(id, entry,
                    word == "passing"   ? CheckStatus::success
                    : word == "warning" ? CheckStatus::warning
                                        : CheckStatus::failure,
                    now);
    }
}

void Checks::update_status(const AllocId& alloc, Entry& entry, CheckStatus status, Now now) {
  entry.result.timestamp = seconds_of(now.wall);
  if (std::exchange(entry.result.status, status) != status) findings_.changed.insert(alloc);
  // Consul calls a check critical, without an output, until it has run.
  const bool unknown =
      entry.runner == Runner::consul && status == CheckStatus::failure && entry.result.output.empty();
  if (status == CheckStatus::success && (entry.runner != Runner::consul || !entry.result.output.empty()))
    entry.has_passed = true;
  if (!unknown && entry.damper.on_result(status, now.at)) {
    findings_.changed.insert(alloc);
    entry.reported_output =
        entry.check.as.type == model::CheckType::script ? "" : first_line(entry.result.output);
    if (entry.result.status_code != 0)
      entry.reported_output.insert(0, "status " + std::to_string(entry.result.status_code) +
                                          (entry.reported_output.empty() ? "" : ": "));
  }
  if (!entry.restart) return;
  const auto& task = entry.check.as.task_name;
  if (!allocs_.at(alloc).running.contains(task)) return entry.restart->begin(now.at);
  if (entry.restart->on_result(status, now.at))
    findings_.restarts.push_back(
        {.task = {alloc, task},
         .reason = "healthcheck: check " + quoted(entry.check.as.name) + " unhealthy"});
}

bool Checks::need_consul_results(const std::function<bool(const AllocId&)>& awaited) const {
  for (const auto& [id, alloc] : allocs_)
    for (const auto& [check, entry] : alloc.checks)
      if (entry.runner == Runner::consul && (entry.restart || awaited(id))) return true;
  return false;
}

bool Checks::all_pass(const AllocId& id, std::size_t expected) const {
  const auto alloc = allocs_.find(id);
  if (alloc == allocs_.end()) return expected == 0;
  const auto& checks = alloc->second.checks;
  const auto of_job =
      std::ranges::count_if(checks, [](const auto& one) { return !one.second.check.implied; });
  return std::cmp_greater_equal(of_job, expected) &&
         std::all_of(checks.begin(), checks.end(), [](const auto& check) {
           const auto& on_update = check.second.check.as.on_update;
           const auto status = check.second.result.status;
           return status == CheckStatus::success || on_update == model::OnUpdate::ignore ||
                  (on_update == model::OnUpdate::ignore_warnings && status == CheckStatus::warning);
         });
}

bool Checks::failed_start(const AllocId& id) const {
  const auto alloc = allocs_.find(id);
  return alloc != allocs_.end() && std::ranges::any_of(alloc->second.checks, [](const auto& check) {
           return check.second.failed_start && check.second.check.as.on_update != model::OnUpdate::ignore;
         });
}

bool Checks::any_in_consul() const {
  return need_consul_results([](const AllocId&) { return true; });
}

ChecksReported Checks::report(const AllocId& id) const {
  ChecksReported out{id, {}};
  const auto alloc = allocs_.find(id);
  if (alloc == allocs_.end()) return out;
  for (const auto& [check, entry] : alloc->second.checks) {
    const auto reported = entry.damper.reported();
    if (reported != CheckStatus::success)
      out.checks[entry.result.task].push_back(
          {.service = entry.result.service,
           .check = entry.result.check,
           .pending = reported == CheckStatus::pending,
           .output = entry.reported_output,
           .has_passed = entry.has_passed && reported == CheckStatus::failure});
  }
  return out;
}

model::CheckResults Checks::results(const AllocId& id) const {
  model::CheckResults out;
  if (const auto alloc = allocs_.find(id); alloc != allocs_.end())
    for (const auto& [check, entry] : alloc->second.checks) out.emplace(entry.result.id, entry.result);
  return out;
}

}  // namespace core::client::services
