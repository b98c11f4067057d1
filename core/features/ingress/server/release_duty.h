// SPDX-License-Identifier: MPL-2.0
// The leader's duty for the updates of routed groups. It keeps their records (release/record.h), runs a
// judge for each, fails the deployment of a release that has failed, and has the job evaluated when a
// deployment may go on.
#pragma once

#include <map>
#include <set>

#include "core/base/log.h"
#include "core/features/ingress/release/instances.h"
#include "core/features/ingress/release/judge.h"
#include "core/leader/agenda.h"
#include "core/model/log/change.h"
#include "core/server/commands/commands.h"

namespace core::server {

class ReleaseDuty {
 public:
  struct Step {
    std::vector<model::Event> events;
    std::vector<DeploymentId> released;  // their canaries may be due for promotion
  };

  void rebuild(const model::StateView& view, Instant now);
  void on_change(const model::Change& change, const model::StateView& view, Instant now);
  void note(const NodeId& node, const ingress::ReleaseSample& sample, Instant now);
  // The job is about to be registered as a revert. A leader that takes over before that version has its
  // record checks it like any other.
  void expect_revert(const model::Job& job, const model::StateView& view);
  Step advance(Setting& s, const Logger& log, Instant now);
  std::optional<Instant> next_deadline() const { return agenda.next(); }

  leader::Agenda<model::JobKey> agenda;

 private:
  struct Look;
  struct Followed {
    std::map<ingress::ReleaseKey, ingress::ReleaseJudge> judges;
    Instant rests_until = {};
    std::optional<std::set<std::string>>
        holds;  // the reasons for which the deployment waited at the last look
  };
  struct Revert {
    std::uint64_t version;
    model::Job job;
  };

  void look_at(const model::JobKey& key, Look& look);
  std::optional<ingress::Release> next_record(const ingress::ReleaseGroup& group, Look& look);
  void release_holds(const model::Job& job, Look& look);
  bool is_revert(const model::Job& job) const;

  std::map<model::JobKey, Followed> followed_;  // the routed jobs with an active deployment
  std::map<model::JobKey, Revert> reverts_;
};

}  // namespace core::server
