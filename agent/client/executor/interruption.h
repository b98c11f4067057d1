// SPDX-License-Identifier: MPL-2.0
// The I/O of core::oci::Interruptions.
#pragma once

#include "core/oci/interruptions.h"

namespace agent::client {

// Reads the processes, takes one step, and sends its signals.
void interrupt_further(core::oci::Interruptions& interruptions, core::Instant now);

}  // namespace agent::client
