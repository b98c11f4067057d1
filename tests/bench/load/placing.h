// SPDX-License-Identifier: MPL-2.0
// How fast servers place allocations on played clients (clients.h): one server and 5,000, unless stated. An
// allocation counts as placed, or as running, when the summary of its job shows it over HTTP.
#pragma once

namespace bench {

// 100 jobs of 1,000 allocations.
void hundred_thousand();
// The same on three servers from `cluster init`. The clients have joined with tickets, and use TLS.
void secured_placement();
// 50 such jobs on 500 clients with TLS, and three secured servers. Adds one row.
void quick_placement();
// hundred_thousand(), then 1,000 jobs of 1,000 allocations, and a restart after kill -9. Takes minutes, and
// gigabytes of memory.
void million();
// 300 batch jobs of 1,000 allocations that end at once, and then a restart without the clients.
void ended_allocations();
// Reads the list of 100,000 allocations, whole and with a filter.
void long_lists();
// One job of 10,000: batch, service, and service with two dynamic ports.
void ten_thousand();
// 100 jobs of 100: batch, and service.
void placement_rate();
// Jobs of one allocation, each followed until its evaluation is complete.
void small_jobs();
// A node with 1,000 allocations is found to be down.
void lost_node();
void system_job();
// 10,000 clients lose their connections and open new ones within a second.
void reconnect();

}  // namespace bench
