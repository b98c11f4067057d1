// SPDX-License-Identifier: MPL-2.0
// Finds the one object that a user names by its id or a prefix of it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/api.h"

namespace cli {

struct Kind {
  std::string_view path;    // of the list: "/v1/nodes"
  std::string_view noun;    // "node": in "No node(s) with prefix or id ..."
  std::string_view plural;  // "nodes": in "Prefix matched multiple nodes"
  std::string_view one;     // path of a single one: "/v1/node/"
};
inline constexpr Kind kJobs{"/v1/jobs", "job", "jobs", "/v1/job/"};
inline constexpr Kind kNodes{"/v1/nodes", "node", "nodes", "/v1/node/"};
inline constexpr Kind kAllocs{"/v1/allocations", "allocation", "allocations", "/v1/allocation/"};
inline constexpr Kind kEvals{"/v1/evaluations", "evaluation", "evaluations", "/v1/evaluation/"};
inline constexpr Kind kDeployments{"/v1/deployments", "deployment", "deployments", "/v1/deployment/"};

// The full id. Nodes and allocations ("web.site[0]") may also be given by name, deployments by their job.
// Errc::not_found: no match; conflict: several matches, listed in the detail; unavailable: the agent could
// not be reached, or refused.
core::Result<std::string> resolve(const Api& api, const Kind& kind, const std::string& typed);
// For the namespace "*": where the one job is that resolve() would find; "default" if there is none.
core::Result<std::string> namespace_of_job(const Api& api, const std::string& typed);
// The id of the agent's own node. Errc::not_found: the agent is not a client.
core::Result<std::string> own_node(const Api& api);

}  // namespace cli
