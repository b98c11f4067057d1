// SPDX-License-Identifier: MPL-2.0
#include "core/health/problems.h"

#include <algorithm>
#include <format>

#include "core/base/feature.h"
#include "core/base/limits.h"
#include "core/base/limits/lost_machines.h"
#include "core/base/text/join.h"
#include "core/base/text/utf8.h"
#include "core/health/feature_table.h"
#include "core/health/leads.h"
#include "core/health/machines.h"
#include "core/health/placement.h"
#include "core/health/release.h"
#include "core/model/alloc/absence.h"
#include "core/model/stored_record.h"

namespace core::health {
namespace {

using model::Health;

// A new version is named if the problem begins within this time.
constexpr Duration kReleaseWindow = 15min;

// `job`: as commands take it.
std::string job_remedy(const Cause& cause, const std::string& ns, const std::string& job) {
  using enum CauseKind;
  switch (cause.kind) {
    case out_of_memory:
    case child_oom_killed:
      return "Raise resources.memory, or find the leak: nomad job usage " + job;
    case throttled:
      return "Raise resources.cpu, or lift the task's CPU limit: nomad job usage " + job;
    case process_stopped:
      return "Continue the process with SIGCONT, or restart it: nomad job restart " + job;
    case port_closed:
      return "Give the service the port on which the task listens, or let the task listen there on all "
             "addresses.";
    case template_stale:
      return "Restore the data or the access that the task needs. It runs on old data, and cannot start "
             "again.";
    case start_failed:
    case start_stuck:
      return "Provide what the task needs to start, or correct the job.";
    case node_lost:
      return "Bring the node back, or make room for a replacement on another node: nomad why " +
             as_shell_word(cause.node_name);
    case volume_missing:
      return "Copy what you need from that allocation's directory. Then give the rest up: nomad job restart "
             "-reschedule " +
             job;
    case firewall_failed:
      return "Repair that node, or drain it: nomad why " + as_shell_word(cause.node_name);
    case disk_filling:
      return "Delete those files, and keep data that grows in a volume. To replace the allocation, which "
             "drops all its files outside of volumes: nomad alloc stop " +
             job_argument({ns, {cause.alloc.text.substr(0, 8)}});
    case unplaced:
      return "Add or free a node that fits, or let the job ask for less.";
    case unscheduled:
      return "Check that a scheduler runs, and evaluate the job: nomad job eval " + job;
    case dependency:
      return "Start or repair the job that this one waits for.";
    case update_failed:
    case update_outage:
      return "Correct the job. This lists its versions: nomad job history " + job;
    case update_paused:
      return "Resume or fail the deployment: nomad job deployments " + job;
    case canary_waiting:
      return "Promote them, or fail the deployment: nomad job promote " + job;
    case run_failed:
      return "Run it again, or stop the failed run. Its output: nomad job logs " + job;
    case never_scheduled:
      return "Correct the cron expression of the job's periodic block.";
    case scaled_to_zero:
      return "Set the count again. If nothing is meant to run: nomad job stop " + job;
    default:
      return "Look for the cause in its output: nomad job logs " + job;
  }
}

std::string remedy_of(const model::StateView& view, const model::Job& job, const Cause& cause,
                      const std::vector<const model::TaskGroup*>& homeless) {
  // Room on other nodes helps in none of these cases.
  if (auto remedy = first_text(&Feature::health, &FeatureTable::placement_remedy, view, job, homeless);
      !remedy.empty())
    return remedy;
  if (cause.kind == CauseKind::unplaced && port_of_ingress(view, job, homeless) != 0)
    return "Remove that static port, and give the service an ingress block instead.";
  const auto alloc = cause.alloc.empty() ? nullptr : view.alloc(cause.alloc);
  if (alloc && cause.kind == CauseKind::node_lost && model::may_return(*alloc) &&
      model::absence(*alloc).awaits_reboot)
    return std::format(
        "It has published ports, so it waits {} for its node. To replace it now: nomad alloc stop {}",
        format_duration(limits::kRebootAwaited), job_argument({job.ns, {alloc->id.text.substr(0, 8)}}));
  if (alloc && cause.kind == CauseKind::run_stuck)
    return "max_run_duration ends such runs by itself. To stop this one: nomad job stop " +
           job_argument(alloc->job_key());
  auto remedy = first_text(&Feature::health, &FeatureTable::remedy, job, cause);
  if (remedy.empty()) remedy = job_remedy(cause, job.ns, job_argument(key(job)));
  return revert_remedy(view, job, cause.kind) + remedy;
}

// False for the faults of machines, and for causes whose texts have the version already.
bool may_come_from_release(CauseKind cause) {
  using enum CauseKind;
  constexpr CauseKind kOthers[] = {node_lost,     firewall_failed, volume_missing,
                                   unscheduled,   update_failed,   update_outage,
                                   update_paused, canary_waiting,  scaled_to_zero};
  return std::ranges::find(kOthers, cause) == std::end(kOthers);
}

std::string release_clause(const model::Job& job) {
  return std::format("it began after the release of version {}", job.version);
}

bool is_critical(const model::JobHealth& job) {
  if (!needs_attention(job.health)) return false;
  if (job.health == Health::degraded) return 2 * job.ready < job.wanted;
  return job.health != Health::blocked || job.ready == 0;
}

}  // namespace

// An operator may paste a remedy into a shell, and a job's author chooses the name.
std::string as_shell_word(const std::string& name) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:@+=,";
  if (name.find_first_not_of(kPlain) == std::string::npos) return name;
  std::string out = "'";
  for (const char c : name) out += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return out + "'";
}

std::string job_argument(const model::JobKey& job) {
  return (job.ns == "default" ? "" : "-namespace " + job.ns + " ") + as_shell_word(job.id.text);
}

bool follows_release(const model::Job& job, WallTime since) {
  return job.version > 0 && since >= job.submit_time && since - job.submit_time < kReleaseWindow;
}

Problem job_problem(const model::StateView& view, const model::Job& job, const model::JobHealth& health,
                    const Cause& cause, const std::vector<const model::TaskGroup*>& homeless) {
  const auto& name = health.job_id.text;
  const bool usual = health.ns == "default";
  const auto state = cause.kind == CauseKind::canary_waiting   ? "needs promotion"
                     : cause.kind == CauseKind::update_paused  ? "its update is paused"
                     : cause.kind == CauseKind::scaled_to_zero ? "scaled to 0"
                     : cause.kind == CauseKind::disk_filling && !needs_attention(health.health)
                         ? "it fills a disk"
                         : health_text(health);
  auto out = identified({.kind = ObjectKind::job,
                         .ns = health.ns,
                         .name = name,
                         .severity = is_critical(health) ? Severity::critical : Severity::warning,
                         .cause = cause.kind,
                         .summary = std::format("job {}{}: {}", name, usual ? "" : " in " + health.ns, state),
                         .detail = health.reason,
                         .remedy = remedy_of(view, job, cause, homeless),
                         .since = health.since});
  // The health may have changed since the problem began, and its beginning with it.
  const auto record = view.record({model::RecordKind::problem, out.id});
  const auto* listed = record ? model::contents_of<Problem>(*record) : nullptr;
  if (may_come_from_release(cause.kind) && follows_release(job, (listed != nullptr ? *listed : out).since.at))
    out.detail += "; " + release_clause(job);
  return out;
}

std::string describe(const Problem& problem, const model::StateView& view, WallTime now) {
  const auto job = problem.kind == ObjectKind::job ? view.job({problem.ns, {problem.name}}) : nullptr;
  if (!job) return problem.detail;
  std::vector<std::string> lines;
  const auto add = [&](const std::string& line) {
    lines.push_back(utf8::repaired(line.substr(0, limits::kAlertCauseBytesMax)));
  };
  const auto verdict = explain(view, *job, now);
  for (const auto& cause : verdict.causes) {
    add(cause_text(cause));
    if (cause.template_change)
      lines.back() += std::format(", after a change of {}", join(cause.template_change->sources, ", "));
  }
  if (lines.empty())
    add(problem.detail);  // a crash loop may be between two crashes by now
  else if (may_come_from_release(problem.cause) && follows_release(*job, problem.since.at))
    add(release_clause(*job));
  for (const auto& lead : verdict.leads)
    if (lead.kind == LeadKind::dependency) add(lead.text);
  return join(lines, "\n");
}

model::Record problem_record(const Problem& problem) {
  return {.kind = model::RecordKind::problem,
          .name = problem.id,
          .doc = {to_json(problem)},
          .create_index = {},
          .modify_index = {}};
}

std::vector<Problem> listed_problems(const model::StateView& view) {
  std::vector<Problem> out;
  view.each_record(model::RecordKind::problem, [&](const model::RecordPtr& record) {
    if (const auto* problem = model::contents_of<Problem>(*record)) out.push_back(*problem);
  });
  std::ranges::stable_sort(out, [](const Problem& a, const Problem& b) {
    return std::pair(b.severity, a.since.at) < std::pair(a.severity, b.since.at);
  });
  return out;
}

}  // namespace core::health
