// SPDX-License-Identifier: MPL-2.0
// Prints a deployment, and follows one until it is complete.
#pragma once

#include <string>

#include "cli/api.h"
#include "cli/call.h"
#include "cli/common/deployment_watch.h"
#include "core/model/alloc/deployment.h"

namespace cli {

// Id, job, status, and the progress of each group. `brief`: without the job, because the caller has printed
// it.
std::string deployment_text(const Call& call, const core::model::Deployment& deployment, bool brief = false);
// Prints changes until the deployment ends. Exit code: 0 if it was successful, 1 if not, or after an error.
int follow_deployment(const Context& context, const Api& api, const std::string& id, bool whole_ids,
                      const DeploymentWatch& watch = {});

}  // namespace cli
