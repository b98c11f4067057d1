// SPDX-License-Identifier: MPL-2.0
// What a user of the HTTP API and the commands notices: reads, new connections, `job status`, registrations,
// and the first list after a burst. All but secured() and quick() also run on HashiCorp Nomad.
#pragma once

namespace bench {

// On three servers from `cluster init`, at the leader and at a follower.
void secured();
// The same on three secured servers whose configuration both programs accept.
void portable();
// On one server without TLS and ACLs.
void plain();
// The first list of allocations after 4,000 were placed on real clients, on such a portable cluster.
void first_list();
// Five rows on a portable cluster, in less than half a minute.
void quick();

}  // namespace bench
