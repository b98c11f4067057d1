// SPDX-License-Identifier: MPL-2.0
// The rules for connections to a group in the cluster network (core/model/job/resources/cluster_mode.h). The
// group's node decides. An audience is a text that stands for a set of members: a namespace, a job, a group
// or a segment.
#pragma once

#include <string>
#include <vector>

#include "core/features/network/model/member.h"

namespace core::model {

std::vector<std::string> audiences_of(const NetworkMember& member);

struct Admission {
  std::string audience;
  std::vector<std::int64_t> ports = {};  // empty: all
  friend bool operator==(const Admission&, const Admission&) = default;
};

// REQUIRES, for these two: cluster_network_of(alloc).
std::vector<Admission> admissions_of(const Allocation& alloc);
// The ports that are open to all nodes, for the proxies of the ingress. Sorted.
std::vector<std::int64_t> ingress_ports_of(const Allocation& alloc);

bool admits(const std::vector<Admission>& admissions, const NetworkMember& from, std::int64_t port);

}  // namespace core::model
