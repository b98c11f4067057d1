// SPDX-License-Identifier: MPL-2.0
#include "core/client/backups/runner.h"

#include "core/base/limits/volume_backups.h"
#include "core/base/text/ascii.h"

namespace core::client::backups {
namespace {

const std::string kOrderList;
// A report is sent until the order changes: a leader that did not know the stage yet has ignored it.
constexpr Duration kReportAgain = 2s;

}  // namespace

Output BackupRunner::step(const Input& input, Now now) {
  now_ = now;
  std::visit([this](const auto& in) { on(in); }, input);
  for (const auto& id : limits_.take_due(now.at)) {
    auto& run = runs_.at(id);
    fail(run, run.holding ? "the tasks were held for " + format_duration(limits::kQuiescedTimeMax) +
                                ", and the last pass had not ended"
                          : "no task that mounts the volume has started, so restore_command did not run");
  }
  for (const auto& id : waits_.take_due(now.at)) wake(id);
  return {outbox_.take(), std::exchange(released_, {})};
}

void BackupRunner::on(const Hinted& in) {
  std::string hint;
  for (const auto word : ascii::fields(in.stamp, " "))
    if (word.starts_with(model::kBackupStamp)) hint += word;
  if (std::exchange(hint_, hint) != hint) fetch_orders();
}

void BackupRunner::on(const WriterStarted& in) {
  for (auto& [id, run] : runs_)
    if (run.order->volume.ns == in.ns && in.volumes.contains(run.order->volume.name)) run.disturbed = true;
}

// One request at a time, so that an older list never follows a newer one.
void BackupRunner::fetch_orders() {
  fetch_again_ = waits_.in_call(kOrderList);
  if (!fetch_again_) waits_.call(kOrderList, FetchOrders{});
}

void BackupRunner::on_orders(const Result<Orders>& orders) {
  if (!orders.ok()) return waits_.until(kOrderList, now_.at + fetch_retry_.next());
  fetch_retry_.reset();
  std::set<std::string> ordered;
  for (const auto& order : *orders)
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
  (void)outbox_.call(Sweep{ordered});
  for (const auto& order : *orders) {
    if (!ordered.contains(order.run.id)) continue;
    auto& run = runs_[order.run.id];
    if (run.order && run.order->run.stage == order.run.stage) continue;
    if (run.order) release(run);
    run = Run{.order = std::make_shared<const model::BackupOrder>(order), .password = run.password};
    waits_.clear(order.run.id);
    begin_stage(run);
  }
  if (fetch_again_) fetch_orders();
}

void BackupRunner::on(const Replied& in) {
  const auto id = waits_.take_caller(in.call);
  if (!id) return;
  if (*id == kOrderList) return on_orders(in.as<Orders>());
  auto& run = runs_.at(*id);
  if (const auto* working = std::get_if<Working>(&run.state))
    return in.result.ok() ? on_step(run, working->step, in)
                          : on_step_failed(run, working->step, in.result.error());
  const auto& sent = std::get<Reporting>(run.state).report;
  const bool tries_again = in.result.ok() && sent.touched && sent.stage == model::BackupStage::switching;
  if (tries_again) run.state = Resting{};
  waits_.until(*id, now_.at + (tries_again ? run.retry.next() : kReportAgain));
  if (in.result.ok()) fetch_orders();
}

void BackupRunner::wake(const std::string& id) {
  if (id == kOrderList) return fetch_orders();
  auto& run = runs_.at(id);
  if (const auto* working = std::get_if<Working>(&run.state)) return ask(run, working->step);
  if (const auto* reporting = std::get_if<Reporting>(&run.state))
    return waits_.call(id, SendReport{reporting->report});
  begin_stage(run);
}

void BackupRunner::ask(Run& run, Step step, Work work) {
  run.state = Working{step};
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
  report.stage = order.run.stage;
  run.state = Reporting{report};
  waits_.call(order.run.id, SendReport{std::move(report)});
}

void BackupRunner::fail(Run& run, const std::string& error) {
  report(run, {.error = error.empty() ? "it has failed" : error, .touched = run.touched});
}

void BackupRunner::release(Run& run) {
  limits_.erase(run.order->run.id);
  if (std::exchange(run.holding, false)) released_.push_back(run.order->run.id);
}

}  // namespace core::client::backups
