// SPDX-License-Identifier: MPL-2.0
// The workload identities with which tasks and services log in to Consul.
#pragma once

#include <string_view>

#include "core/model/job/job.h"

namespace core::model {

inline constexpr std::string_view kConsulIdentity = "consul_default";
inline constexpr std::string_view kServiceIdentityPrefix = "consul-service_";  // the service's name follows

// canonicalize() gives this to a group without the block.
inline constexpr std::string_view kNoConsulBlock = R"({"Namespace":""})";
inline bool has_consul_block(const TaskGroup& group) {
  return group.consul.given() && group.consul.text != kNoConsulBlock;
}

}  // namespace core::model
