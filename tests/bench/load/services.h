// SPDX-License-Identifier: MPL-2.0
// The catalogue of services, and those who ask it: HTTP, watching clients, DNS and templates.
#pragma once

namespace bench {

// Reads of one service among 100,000 registrations, and how soon 1,000 watching clients have a new address.
void services();
// Questions over UDP about 100 services of 10 instances each.
void dns();
// The CPU time of a client whose 200 templates wait for changes.
void idle_templates();

}  // namespace bench
