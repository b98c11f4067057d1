// SPDX-License-Identifier: MPL-2.0
// The leader's duty for the ingress. It gives jobs their hosts and ports, keeps the proxies' jobs registered,
// and begins the orders of certificates (order_steps.h).
//
// Each step is derived from the state, so a new leader continues where the previous one stopped.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/log.h"
#include "core/features/ingress/backends.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class IngressDuty {
 public:
  void rebuild(const model::StateView& view, Instant now);
  // True if the change may begin or end a problem.
  bool on_change(const model::Change& change, Instant now);
  // Replaces the memories of routes that wait to be written. The next search for problems repeats a lost
  // write.
  void save_routes(model::RecordsChanged memories, Instant now);
  // The events to propose. An event that has had no effect is proposed again.
  std::vector<model::Event> advance(Setting& s, const Logger& log, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<leader::Whole> agenda;

 private:
  struct Round;

  void on_job(const model::JobKey& job, bool asks, bool exists, Instant now);
  void wake_at(Instant at);
  void settle_claims(Round& round);
  void begin_orders(Round& round);
  void keep_jobs(Round& round);

  std::set<model::JobKey> asking_;   // jobs that ask for ingress, or have a claim
  std::set<model::JobKey> changed_;  // those whose claim may be outdated
  std::set<JobId> own_jobs_;         // in the ingress's namespace
  std::optional<model::RecordsChanged> unsaved_routes_;
};

}  // namespace core::server
