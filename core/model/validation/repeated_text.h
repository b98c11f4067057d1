// SPDX-License-Identifier: MPL-2.0
// Limits on text that servers hold once for each allocation: in the allocation itself, its evaluations, its
// task events and its service registrations. A small job or node could otherwise fill a server's memory.
//
// These limits are not part of validate(), since jobs that were stored without them must stay usable.
#pragma once

#include <cstddef>

#include "core/base/result.h"

namespace core::model {

struct AllocClientUpdate;
struct Allocation;
struct Job;
struct Node;
struct ServiceRegistration;

// Errc::rejected if the job's instances together repeat too much text, and more than those of `stored`, the
// job's present version. `stored` may be null.
Status check_repeated_text(const Job& job, const Job* stored);
// Errc::invalid if a text that the node's allocations would copy is too long.
Status check_repeated_text(const Node& node);
// False if the registration is much larger than the limit allows for one instance of its job. Only the client
// knows what some variables in a service stand for.
bool registration_fits(const ServiceRegistration& service, const Allocation& alloc);
// Cuts long texts and lists of a client's report. A refusal would also lose the allocation's status.
void trim_report(AllocClientUpdate& report, const Allocation& alloc);
void trim_conditions(Conditions& conditions);

}  // namespace core::model
