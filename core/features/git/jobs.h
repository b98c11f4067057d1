// SPDX-License-Identifier: MPL-2.0
// The jobs that poll and deploy a repository, and the policies of their identities. All follow from the
// record.
#pragma once

#include "core/features/git/model/source.h"
#include "core/model/access/acl.h"
#include "core/model/job/job.h"

namespace core::git {

model::JobKey job_key(std::string id);

model::Job poll_job(const Source& source);
// REQUIRES: the target has a run.
model::Job run_job(const Source& source, const Target& target);
// Empty for other jobs.
std::string order_in(const model::Job& job);

model::AclPolicy poll_policy(const Source& source);
model::AclPolicy run_policy(const Source& source, const Target& target);

}  // namespace core::git
