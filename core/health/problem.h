// SPDX-License-Identifier: MPL-2.0
// Something in a cluster that needs a person. The leader keeps the one list of problems
// (core/leader/problems/tracker.h) and stores it as records. Pages, commands, alerts, metrics and SQL show
// it.
#pragma once

#include "core/base/feature_level.h"
#include "core/model/record.h"

namespace core::health {

// What a problem is about. The words are also the kinds of alerts and silences.
enum class ObjectKind : std::uint8_t {
  job,
  node,
  server,
  backup,
  certificate,
  webhook,
  volume,
  procedure,
  route
};
constexpr std::array<std::string_view, 9> words(ObjectKind) {
  return {"job", "node", "server", "backup", "certificate", "webhook", "volume", "procedure", "route"};
}

// warning: the work is still done. critical: it is not, or data is in danger.
enum class Severity : std::uint8_t { warning, critical };
constexpr std::array<std::string_view, 2> words(Severity) { return {"warning", "critical"}; }

enum class CauseKind : std::uint8_t {
  none,
  // of jobs
  task_failed,
  crash_loop,
  recurring_crash,
  out_of_memory,
  start_failed,
  start_stuck,
  prestart_stuck,
  check_failing,
  template_stale,
  child_oom_killed,
  throttled,
  process_stopped,
  port_closed,
  node_lost,
  unplaced,
  unscheduled,
  dependency,
  update_failed,
  update_outage,
  update_paused,
  canary_waiting,
  run_failed,
  run_stuck,
  never_scheduled,
  scaled_to_zero,
  // of machines
  node_down,
  node_flapping,
  drain_stuck,
  driver_unhealthy,
  plugin_unhealthy,
  disk_full,
  clock_wrong,
  firewall_failed,
  network_failed,
  unreachable,
  server_down,
  no_failure_tolerance,
  no_leader,
  // others
  backup_failed,
  backup_overdue,
  backup_lost,
  backup_on_one_disk,
  certificate_expiring,
  certificate_unavailable,
  host_refused,
  webhook_refuses,
  volume_missing,
  volume_forked,
  volume_unknown,
  standby_missing,
  standby_lagging,
  failed_over,
  stuck,
  // of the ingress and the cluster network
  ports_blocked,
  resolver_down,
  requests_failing,
  requests_hanging,
  replica_failing,
  route_closed,
  route_unserved,
  server_overloaded,
  route_shared,
  // of volumes
  backup_shrunken,
  snapshots_missing,
  // of routes
  answers_broken,
  requests_not_found,
  requests_slow,
  redirect_loop,
  route_missing,
  route_stopped,
  // others
  disk_filling,
  packet_loss,
  login_refused,
  heartbeat_failed
};
constexpr std::array<std::string_view, 75> words(CauseKind) {
  return {"",
          "task_failed",
          "crash_loop",
          "recurring_crash",
          "out_of_memory",
          "start_failed",
          "start_stuck",
          "prestart_stuck",
          "check_failing",
          "template_stale",
          "child_oom_killed",
          "throttled",
          "process_stopped",
          "port_closed",
          "node_lost",
          "unplaced",
          "unscheduled",
          "dependency",
          "update_failed",
          "update_outage",
          "update_paused",
          "canary_waiting",
          "run_failed",
          "run_stuck",
          "never_scheduled",
          "scaled_to_zero",

          "node_down",
          "node_flapping",
          "drain_stuck",
          "driver_unhealthy",
          "plugin_unhealthy",
          "disk_full",
          "clock_wrong",
          "firewall_failed",
          "network_failed",
          "unreachable",
          "server_down",
          "no_failure_tolerance",
          "no_leader",
          "backup_failed",
          "backup_overdue",
          "backup_lost",
          "backup_on_one_disk",
          "certificate_expiring",
          "certificate_unavailable",
          "host_refused",
          "webhook_refuses",
          "volume_missing",
          "volume_forked",
          "volume_unknown",
          "standby_missing",
          "standby_lagging",
          "failed_over",
          "stuck",
          "ports_blocked",
          "resolver_down",
          "requests_failing",
          "requests_hanging",
          "replica_failing",
          "route_closed",
          "route_unserved",
          "server_overloaded",
          "route_shared",
          "backup_shrunken",
          "snapshots_missing",
          "answers_broken",
          "requests_not_found",
          "requests_slow",
          "redirect_loop",
          "route_missing",
          "route_stopped",
          "disk_filling",
          "packet_loss",
          "login_refused",
          "heartbeat_failed"};
}
static_assert(words(CauseKind{}).size() == static_cast<std::size_t>(CauseKind::heartbeat_failed) + 1);

// No text has a count or a time that keeps changing, since each change is an entry in the log.
struct Problem {
  // The same from the beginning to the end. A job has one problem, "job/NAMESPACE/NAME", whose cause may
  // change. Other objects have one for each cause: "node/NAME/disk_full".
  std::string id = {};
  ObjectKind kind = ObjectKind::job;
  std::string ns = {}, name = {};  // only jobs, routes, and all about volumes, have a namespace
  std::string object_id = {};      // of a node or a server
  Severity severity = Severity::warning;
  CauseKind cause = CauseKind::none;
  std::string summary = {};  // one line that names the object: "job web: down (0 of 2)"
  std::string detail = {};   // the cause in words: "task web failed: Exit Code: 1"
  std::string remedy = {};
  Timestamp since = {};                  // by the leader's clock
  std::vector<std::string> groups = {};  // of a job with several: those that are down, sorted
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Problem::id);
    visit("Kind", &Problem::kind);
    visit("Namespace", &Problem::ns);
    visit("Name", &Problem::name);
    visit("ObjectID", &Problem::object_id);
    visit("Severity", &Problem::severity);
    visit("Cause", &Problem::cause);
    visit("Summary", &Problem::summary);
    visit("Detail", &Problem::detail);
    visit("Remedy", &Problem::remedy);
    visit("Since", &Problem::since);
    visit("Groups", &Problem::groups, kLevel5, kOmittedIfUnused);
  }
  friend bool operator==(const Problem&, const Problem&) = default;
};

// A finding that becomes a problem once the leader has seen it for this long.
struct Suspicion {
  Problem problem;
  Duration after{};
};

// Returns the problem with its id.
inline Problem identified(Problem problem) {
  problem.id = std::string(to_word(problem.kind)) + "/" +
               (problem.kind == ObjectKind::job ? problem.ns + "/" + problem.name
                                                : problem.name + "/" + std::string(to_word(problem.cause)));
  return problem;
}

// No leader can list this one: each server says it for itself.
Problem no_leader_problem();

}  // namespace core::health
