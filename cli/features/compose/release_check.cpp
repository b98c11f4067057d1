// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/release_check.h"

#include "cli/features/ingress/release_outcome.h"
#include "core/features/ingress/requested_routes.h"

namespace cli::compose {

core::Result<int> conclude_release(const Call& call, const RolledOut& done, const Rollout& how) {
  const auto read = registered_job(call, done.project);
  if (!read.ok() || !*read || !core::ingress::asks_for_ingress(**read)) return done.code;
  const auto& job = **read;
  if (done.code == 0 && !how.until_started) {
    Names groups;
    for (const auto& group : job.groups)
      if (core::compose::has_service(group, done.services)) groups.insert(group.name);
    TRY(await_release_checks(call, core::model::key(job), groups, how.deadline));
  }
  // After a rollback the registered job is no longer the version of this command.
  const auto version = done.index != core::Index{} ? done.index : job.job_modify_index;
  return print_release_outcome(call, core::model::key(job), version) ? 1 : done.code;
}

}  // namespace cli::compose
