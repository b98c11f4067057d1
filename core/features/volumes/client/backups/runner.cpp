// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/client/backups/runner.h"

#include "core/base/limits/volume_backups.h"

namespace core::client::backups {
namespace {

// restic makes progress if it transfers this many bytes, or uses this much processor time, between two
// measurements.
constexpr std::uint64_t kProgressBytes = 16 * 1024;
constexpr Duration kProgressProcessor = 50ms, kMeasureInterval = 1s;
// This many retries also count as a stall, since restic looks busy while a repository refuses all data.
constexpr std::size_t kRetriesWhileHeld = 5;
// A report is sent until the order changes: a leader that did not know the stage yet has ignored it.
constexpr Duration kReportAgain = 2s;

}  // namespace

Output BackupRunner::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  for (const auto& id : limits_.take_due(now.at)) {
    auto& run = runs_.at(id);
    fail(run, run.holding ? "the tasks were held for " + format_duration(limits::kQuiescedTimeMax) +
                                ", and their files were not copied yet"
                          : "no task that mounts the volume has started, so restore_command did not run");
  }
  for (const auto& id : waits_.take_due(now.at)) wake(id);
  for (const auto& id : measures_.take_due(now.at)) measures_.call(id, Measure{id});
  return {outbox_.take(), std::exchange(released_, {})};
}

void BackupRunner::on(const WriterStarted& in) {
  for (auto& [id, run] : runs_)
    if (run.order->volume.ns == in.ns && in.volumes.contains(run.order->volume.name)) run.disturbed = true;
}

void BackupRunner::on_measured(Run& run, const Result<Progress>& progress) {
  if (!progress.ok() || progress->bytes >= run.progress.bytes + kProgressBytes ||
      progress->processor >= run.progress.processor + kProgressProcessor)
    run.progressed = now_.at;
  if (progress.ok()) run.progress = *progress;
  if (now_.at - run.progressed >= limits::kQuiescedStallMax || run.progress.retries >= kRetriesWhileHeld)
    return fail(run, "the repository has stopped taking data during the last pass, so the tasks go on");
  measures_.until(run.order->run.id, now_.at + kMeasureInterval);
}

void BackupRunner::on(const Listed& in) {
  std::set<std::string> ordered;
  for (const auto& order : in.orders)
    if (order.volume.backup && is_uuid(order.run.id)) ordered.insert(order.run.id);
  for (auto at = runs_.begin(); at != runs_.end();) {
    if (ordered.contains(at->first)) {
      ++at;
      continue;
    }
    release(at->second);
    waits_.clear(at->first);
    at = runs_.erase(at);
  }
  if (in.complete) (void)outbox_.call(Sweep{ordered});
  for (const auto& order : in.orders) {
    if (!ordered.contains(order.run.id)) continue;
    auto& run = runs_[order.run.id];
    if (run.order && run.order->run.stage == order.run.stage) continue;
    if (run.order) release(run);
    run = Run{.order = std::make_shared<const model::BackupOrder>(order),
              .password = run.password,
              .repository = run.repository};
    waits_.clear(order.run.id);
    begin_stage(run);
  }
}

void BackupRunner::on(const Replied& in) {
  if (const auto measured = measures_.take_caller(in.call))
    return on_measured(runs_.at(*measured), in.as<Progress>());
  const auto id = waits_.take_caller(in.call);
  if (!id) return;
  auto& run = runs_.at(*id);
  if (const auto* working = std::get_if<Working>(&run.state))
    return in.result.ok() ? on_step(run, working->step, in)
                          : on_step_failed(run, working->step, in.result.error());
  const auto& sent = std::get<Reporting>(run.state).report;
  const bool tries_again = in.result.ok() && sent.touched && sent.stage == model::BackupStage::switching;
  if (tries_again) run.state = Resting{};
  waits_.until(*id, now_.at + (tries_again ? run.retry.next() : kReportAgain));
}

void BackupRunner::wake(const std::string& id) {
  auto& run = runs_.at(id);
  if (const auto* working = std::get_if<Working>(&run.state)) return ask(run, working->step);
  if (const auto* reporting = std::get_if<Reporting>(&run.state))
    return waits_.call(id, SendReport{reporting->report});
  begin_stage(run);
}

void BackupRunner::ask(Run& run, Step step, Work work) {
  run.state = Working{step};
  measures_.clear(run.order->run.id);
  if (step == Step::last_pass && run.holding) {
    run.progress = {};
    run.progressed = now_.at;
    measures_.until(run.order->run.id, now_.at + kMeasureInterval);
  }
  work.step = step;
  work.order = run.order;
  if (work.password.empty()) work.password = run.password.value_or("");
  waits_.call(run.order->run.id, std::move(work));
}

void BackupRunner::ask_later(Run& run, Step step, Duration delay) {
  run.state = Working{step};
  waits_.until(run.order->run.id, now_.at + delay);
}

void BackupRunner::report(Run& run, model::BackupReport report) {
  release(run);
  const auto& order = *run.order;
  report.ns = order.volume.ns;
  report.volume = order.volume.id;
  report.run = order.run.id;
  if (run.repository.owner) report.repository = run.repository.owner->id;
  report.stage = order.run.stage;
  run.state = Reporting{report};
  waits_.call(order.run.id, SendReport{std::move(report)});
}

void BackupRunner::fail(Run& run, const std::string& error) {
  report(run,
         {.error = error.empty() ? "it has failed" : error, .replaced = run.kept, .touched = run.touched});
}

void BackupRunner::release(Run& run) {
  limits_.erase(run.order->run.id);
  measures_.clear(run.order->run.id);
  if (std::exchange(run.holding, false)) released_.push_back(run.order->run.id);
}

}  // namespace core::client::backups
