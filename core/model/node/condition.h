// SPDX-License-Identifier: MPL-2.0
// Conditions: lasting faults of a machine or of a running task that its status does not show. A condition is
// reported when it begins, when it becomes severe or mild, and when it ends; its texts stay as they are in
// between, so that nothing is written to the log while it lasts. They are stored from kLevel4 on.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/base/time.h"

namespace core::model {

// The words are part of the log format and of the API.
enum class ConditionKind : std::uint8_t {
  // Of a task.
  oom_kills,         // the kernel kills processes of the task for lack of memory, and the task goes on
  cpu_throttled,     // it waits for its CPU limit most of the time
  process_stopped,   // by SIGSTOP, a debugger or the freezer; subject: the process's name
  template_missing,  // data that a template needs is gone or forbidden; subject: "variable nomad/jobs/web"
  template_source,   // Vault or Consul fails a template's query; subject: what it asks for
  template_failed,   // a template does not render any more
  vault_token,       // the task's Vault token cannot be renewed or replaced
  port_closed,       // nothing listens where the ingress sends its requests; subject: the port
  // Of a machine.
  disk_full,        // subject: the directory
  inodes_full,      // likewise
  clock_wrong,      // a node's against the leader's; a server's against most servers'
  firewall,         // the node's firewall rules cannot be applied
  cluster_network,  // the node cannot take part in it
  unreachable,      // in the cluster network; subject: the ids of some nodes, with commas
  // Of a machine, from kLevel5 on.
  ports_blocked,  // its own firewall closes ports of the ingress; subject: the ports
  resolver        // the name server to which it forwards the queries of tasks does not answer
};
constexpr std::array<std::string_view, 16> words(ConditionKind) {
  return {"oom_kills",       "cpu_throttled",   "process_stopped", "template_missing",
          "template_source", "template_failed", "vault_token",     "port_closed",
          "disk_full",       "inodes_full",     "clock_wrong",     "firewall",
          "cluster_network", "unreachable",     "ports_blocked",   "resolver"};
}

struct Condition {
  ConditionKind kind = ConditionKind::oom_kills;
  bool severe = false;  // of a machine: it is about to fail, or tokens and certificates are refused
  std::string subject = {};
  std::string detail = {};  // a clause for users, with the figures of its beginning; not for decisions
  Timestamp since = {};     // set by the leader, with its own clock
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Kind", &Condition::kind);
    visit("Severe", &Condition::severe);
    visit("Subject", &Condition::subject);
    visit("Detail", &Condition::detail);
    visit("Since", &Condition::since);
  }
  friend bool operator==(const Condition& a, const Condition& b) { return same_fields(a, b); }
};
using Conditions = std::vector<Condition>;  // ordered by kind, at most one of each

const Condition* find_condition(const Conditions& all, ConditionKind kind);
// Begins or replaces the condition of this kind, or ends it if `now` is empty. Returns whether `all` changed.
bool set_condition(Conditions& all, ConditionKind kind, std::optional<Condition> now);
// Makes a machine's report fit for the state: orders it, drops repeated kinds, and sets each `since` to that
// of the stored condition of its kind, or else to `now`.
void date_conditions(Conditions& reported, const Conditions& stored, WallTime now);

}  // namespace core::model
