// SPDX-License-Identifier: MPL-2.0
// The rules for every job in the namespace of a preview, whoever submits it. A branch's author is untrusted,
// so they list what is allowed.
#pragma once

#include "core/features/git/model/order.h"
#include "core/model/job/job.h"
#include "core/model/view.h"

namespace core::git {

Status check_preview_job(const model::Job& job, const std::string& project, const PreviewRules& rules);

}  // namespace core::git
