// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/server/settings_trial.h"

#include "core/features/ingress/backends.h"
#include "core/features/ingress/event.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/server/order_steps.h"
#include "core/health/verdict.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

constexpr Duration kTrialPlaced = 10s, kTrialEnded = 15min;

bool is_made_from(const model::Job& job, const ingress::Settings& settings) {
  const auto digest = job.meta.find(ingress::kDigestMeta);
  return digest != job.meta.end() &&
         digest->second == ingress::proxy_job(settings).meta.at(ingress::kDigestMeta);
}

// Why the proxy's new job has failed. Empty if it works, and unset if that is not known yet.
std::optional<std::string> failure_of_proxy(const model::Job& job, Duration tried, const Setting& s) {
  bool failed = tried >= kTrialEnded, placed = false;
  for (const auto& alloc : s.view.allocs_of(key(job))) {
    if (alloc->job_version != job.version || alloc->create_index < job.create_index ||
        alloc->server_terminal())
      continue;
    if (alloc->is_healthy()) return "";
    placed = true;
    failed |= alloc->client_status == model::ClientStatus::failed;
    for (const auto& [name, task] : alloc->task_states.unpack())
      failed |= task.restarts >= 2 && alloc->create_index >= job.job_modify_index;
  }
  bool deploying = std::ranges::any_of(
      s.view.evals_of(key(job)), [](const auto& eval) { return eval->status == model::EvalStatus::pending; });
  for (const auto& deployment : s.view.deployments_of(key(job))) {
    if (!model::is_of(*deployment, job)) continue;
    failed |= deployment->status == model::DeploymentStatus::failed;
    deploying |= deployment->active();
  }
  const auto verdict = health::judge(s.view, job, s.now);
  const auto unplaced = std::ranges::find(verdict.causes, health::CauseKind::unplaced, &health::Cause::kind);
  if (!placed && tried >= kTrialPlaced && unplaced != verdict.causes.end()) return unplaced->text;
  if (!placed && !failed && !deploying && tried >= kTrialPlaced)
    return "no eligible node can run the new proxy";
  if (!failed) return std::nullopt;
  return verdict.causes.empty() ? "the new proxy does not start" : health::cause_text(verdict.causes.front());
}

}  // namespace

const ingress::SettingsTrial* running_settings_trial(const model::StateView& view) {
  const auto* trial = view.get<ingress::SettingsTrial>("");
  return trial != nullptr && trial->failure.empty() ? trial : nullptr;
}

// If the settings change again during a trial, a failure reverts to the settings from before that trial.
void begin_settings_trial(const ingress::Settings& next, const Setting& s, model::RecordsChanged& event) {
  const auto* running = running_settings_trial(s.view);
  const auto job = s.view.job(ingress::job_key(ingress::kProxyJob));
  const auto before = ingress::settings_of(s.view);
  const bool changes_proxies = before.enabled && job && !job->stop && !is_made_from(*job, next) &&
                               !ingress::proxies_of(s.view).ready.empty();
  if (next.enabled && (running != nullptr || changes_proxies)) {
    auto trial = running != nullptr ? *running : ingress::SettingsTrial{before, *job};
    trial.began = {s.now};
    event.records.push_back(ingress::record_of(trial));
  } else if (const auto stored = s.view.record(ingress::SettingsTrial::kPlace.key(""))) {
    event.removed.push_back(key(*stored));
  }
}

std::vector<model::Event> judge_settings_trial(const ingress::SettingsTrial& trial, Setting& s) {
  const auto job = s.view.job(ingress::job_key(ingress::kProxyJob));
  const auto settings = s.view.record(ingress::kSettingsRecord);
  const bool registered = job && is_made_from(*job, ingress::settings_of(s.view));
  const bool overruled = job && job->job_modify_index > settings->modify_index && (job->stop || !registered);
  auto failure = overruled    ? ""
                 : registered ? failure_of_proxy(*job, s.now - trial.began.at, s)
                              : std::nullopt;
  if (!failure && !registered)
    if (const auto taken = prepare_own_job(ingress::proxy_job(ingress::settings_of(s.view)), s); !taken.ok())
      failure = taken.error().detail;
  if (!failure) return {};
  model::IngressChanged event;
  event.records.only_if = {{key(*settings), settings->modify_index}};
  if (failure->empty()) {
    event.records.removed = {ingress::SettingsTrial::kPlace.key("")};
    return {std::move(event)};
  }
  auto failed = trial;
  failed.failure = *failure;
  event.records.records = {ingress::record_of(trial.before), ingress::record_of(failed)};
  return {std::move(event)};
}

model::Job wanted_proxy_job(const model::StateView& view) {
  const auto* trial = view.get<ingress::SettingsTrial>("");
  const bool reverted =
      trial != nullptr && !trial->failure.empty() && trial->proxy.meta.contains(ingress::kDigestMeta);
  return reverted ? trial->proxy : ingress::proxy_job(ingress::settings_of(view));
}

}  // namespace core::server
