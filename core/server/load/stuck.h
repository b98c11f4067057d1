// SPDX-License-Identifier: MPL-2.0
// What a server's watchdog thread tells the others while its event loop is in a very long turn. They then do
// not take that time for silence. The reports end after a while, so a leader whose loop hangs is still
// replaced.
#pragma once

#include "core/server/types.h"

namespace core::server {

// `unseen`: the time since the loop last showed up, which it does once in each `pulse`.
std::optional<LoadReported> report_stuck(const ServerId& self, const ServerId& leader, Duration unseen,
                                         Duration pulse);

}  // namespace core::server
