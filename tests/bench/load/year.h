// SPDX-License-Identifier: MPL-2.0
// A cluster as it looks after a year: three servers from `cluster init`, 5,000 played clients with
// certificates of their own, and 20,000 services with several versions, checks and rolling updates.
#pragma once

namespace bench {

// Measures the servers at rest, `job run` among rolling updates, and the loss of the leader's machine. Says
// on standard error when each phase begins, so that a profiler can be attached.
void after_a_year();

}  // namespace bench
