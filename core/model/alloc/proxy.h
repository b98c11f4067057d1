// SPDX-License-Identifier: MPL-2.0
// The jobs that nodes keep serving without the servers: from their last files, and also after a reboot.
#pragma once

#include "core/model/alloc/alloc.h"
#include "core/model/job/ingress.h"
#include "core/model/job/job.h"

namespace core::model {

inline bool is_proxy(const Allocation& alloc) {
  return alloc.ns == kIngressNamespace && alloc.job && alloc.job->type == JobType::system;
}

}  // namespace core::model
