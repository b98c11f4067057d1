// SPDX-License-Identifier: MPL-2.0
// Fingerprints this machine, except for the subjects that the operator has disabled.
#pragma once

#include "agent/client/fingerprint/fingerprint.h"
#include "agent/config/drivers/drivers.h"

namespace agent::client {

// Subjects are "arch", "cpu", "memory", "storage", "host", "network", "cgroup" and "gpu".
Fingerprint fingerprint_chosen(const FingerprintOptions& options, const config::Choice& subjects);

}  // namespace agent::client
