// SPDX-License-Identifier: MPL-2.0
// Settings of Nomad that this release does not implement. Such a job is refused with the reason, because it
// would run differently than its author asked.
#include "core/model/job/validation.h"

namespace core::model {
namespace {

void refuse(bool used, const std::string& what, Faults& faults) {
  if (used) faults.add(what + " not supported by this release");
}

}  // namespace

void check_supported(const Job& job, Faults& faults) {
  refuse(job.multiregion.given(), "multiregion jobs are", faults);
}

}  // namespace core::model
