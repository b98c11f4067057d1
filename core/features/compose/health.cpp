// SPDX-License-Identifier: MPL-2.0
// The remedies for a project's problems, in the terms of its Compose file and of `nomad compose`.

#include <format>
#include <ranges>

#include "core/base/limits.h"
#include "core/features/compose/job_kind.h"
#include "core/health/feature_table.h"
#include "core/health/placement.h"
#include "core/health/problems.h"
#include "core/health/release.h"
#include "core/model/alloc/stopping/stopped_groups.h"

namespace core {
namespace {

std::string compose_command(const char* verb, const model::Job& job, const std::string& service) {
  return std::format(
      "nomad compose {} {}-p {}{}", verb, job.ns == "default" ? "" : "-namespace " + job.ns + " ",
      health::as_shell_word(job.id.text), service.empty() ? "" : " " + health::as_shell_word(service));
}

// A service's task has the service's name, so `cause.task` can be passed to `nomad compose`.
std::string service_remedy(const model::Job& job, const health::Cause& cause) {
  using enum health::CauseKind;
  const auto argument = health::job_argument(key(job)), logs = compose_command("logs", job, cause.task);
  switch (cause.kind) {
    case out_of_memory:
    case child_oom_killed:
      return "Raise the service's mem_limit or deploy.resources.limits.memory, or find the leak: nomad job "
             "usage " +
             argument;
    case throttled:
      return "Raise or remove the service's cpus or deploy.resources.limits.cpus: nomad job usage " +
             argument;
    case process_stopped:
      return "Continue the process with SIGCONT, or restart it: " +
             compose_command("restart", job, cause.task);
    case port_closed:
      return "Let the service listen on 0.0.0.0, and name its port in x-ingress or in Traefik's label "
             "loadbalancer.server.port: " +
             logs;
    case check_failing:
      return "Correct the service's healthcheck, or look for the cause in its output: " + logs;
    case start_failed:
    case start_stuck:
      return "Provide what the service needs to start, or correct its image, command or volumes and run "
             "`nomad compose up`.";
    case unplaced:
      return "Add or free a node that fits, or change the service's ports, deploy.resources.reservations or "
             "deploy.placement. "
             "With deploy.update_config.order: stop-first, an update needs no room for a second instance. "
             "If services swap their ports, run `nomad compose down` before `up`.";
    case update_failed:
    case update_outage:
      return "Remove that cause, or correct the Compose file, and run `nomad compose up`. Its output: " +
             logs;
    case scaled_to_zero:
      return "Set deploy.replicas or scale again. If nothing is meant to run: " +
             compose_command("down", job, "");
    case disk_filling:
      if (cause.task.empty()) return "Let the service log less: " + logs;
      return "Delete those files with `nomad compose exec`, and give the service a volume for data that "
             "grows, or "
             "let it log to stdout. `nomad compose up --force-recreate " +
             health::as_shell_word(cause.task) + "` drops all its files outside of volumes.";
    case prestart_stuck:
    case run_failed:
    case task_failed:
    case crash_loop:
    case recurring_crash:
      return "Look for the cause in its output: " + logs;
    default:
      return {};
  }
}

// A service that lacks its database fails like one with a fault of its own.
std::string compose_remedy(const model::Job& job, const health::Cause& cause) {
  if (!is_compose_project(job)) return {};
  const auto stopped = model::stopped_groups(job);
  if (stopped.empty() || !health::is_failure_of_task(cause.kind)) return service_remedy(job, cause);
  return std::format("If it needs the stopped service {}, start that: `{}`. {}", stopped.front(),
                     compose_command("start", job, stopped.front()), service_remedy(job, cause));
}

void add_stopped_services(const model::StateView&, const model::Job& job, WallTime,
                          std::vector<health::Lead>& leads) {
  if (!is_compose_project(job) || job.stop) return;
  for (const auto& service : model::stopped_groups(job) | std::views::take(limits::kHealthCausesMax))
    leads.push_back(
        {health::LeadKind::dependency, std::format("service {} is stopped; to start it: {}", service,
                                                   compose_command("start", job, service))});
}

std::string compose_placement_remedy(const model::StateView& view, const model::Job& job,
                                     const std::vector<const model::TaskGroup*>& unplaced) {
  const auto port = is_compose_project(job) ? health::port_of_ingress(view, job, unplaced) : 0;
  if (port == 0) return {};
  return std::format(
      "The ingress has port {} on its nodes. Remove it from the service's ports, give the service x-ingress "
      "instead, and run `nomad compose up`.",
      port);
}

}  // namespace

extern const health::FeatureTable kComposeHealth{.remedy = compose_remedy,
                                                 .placement_remedy = compose_placement_remedy,
                                                 .add_leads = add_stopped_services};

}  // namespace core
