// SPDX-License-Identifier: MPL-2.0
// Watches deployments until they end. When allocations become healthy, the job is evaluated, so that the next
// ones are replaced. Failed allocations are rescheduled, and healthy canaries are promoted if the job asks
// for that. A deployment fails if it makes no progress until its deadline, or if an unhealthy allocation has
// no attempts left.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/leader/agenda.h"
#include "core/leader/paced_set.h"
#include "core/model/log/change.h"
#include "core/model/view.h"

namespace core::leader {

class Deployments {
 public:
  struct Failure {
    DeploymentId deployment;
    std::string why;  // the beginning of its description
    bool revert = false;
  };
  struct Step {
    std::vector<DeploymentId> evaluate, promote;
    std::map<DeploymentId, std::map<AllocId, model::DesiredTransition>>
        reschedule;  // to be marked, and their jobs evaluated
    std::vector<Failure> fail;
  };

  // The next advance() checks all active deployments of the view.
  void rebuild(const model::StateView& view);
  void on_change(const model::Change& change);
  // The steps that are due, after changes and passed deadlines.
  Step advance(const model::StateView& view, Instant now, WallTime wall);
  std::optional<Instant> next_deadline() const { return earlier(agenda.next(), dirty_.next_deadline()); }

  Agenda<DeploymentId> agenda;

 private:
  struct Look;
  void look_at(const model::Deployment& deployment, const Look& at, Step& step);
  bool ask(const DeploymentId& id, Instant now);

  PacedSet<DeploymentId> dirty_{50us};
  std::set<model::JobKey> prefetching_;    // jobs of which a node may have answered
  std::map<DeploymentId, Instant> asked_;  // when a step was last requested
};

}  // namespace core::leader
