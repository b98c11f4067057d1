// SPDX-License-Identifier: MPL-2.0
// The problems of nodes, and those that the conditions of any machine are.
#pragma once

#include <map>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::health {

// Attributes of a node whose certificate the cluster does not renew; times in RFC 3339.
inline constexpr const char* kCertificateIssuedAttribute = "unique.nomad.certificate.issued";
inline constexpr const char* kCertificateExpiresAttribute = "unique.nomad.certificate.expires";

// What the leader has seen of a node, and the state does not keep.
struct NodePast {
  std::vector<WallTime> absences = {};                // when it last went down
  std::map<std::string, WallTime> lost_drivers = {};  // when each stopped being healthy

  void note(const model::Node& before, const model::Node& after, WallTime now);
  // Takes over what an earlier leader had seen.
  void recall(const Problem& problem, WallTime now);
};

struct NodeProblems {
  std::vector<Suspicion> all;
  std::optional<Duration> look_again;  // they may change without a change of the node
  std::size_t work = 1;                // the number of objects that were read
};
// A node that was drained, or made ineligible, before it went down is not a problem.
NodeProblems node_problems(const model::StateView& view, const model::Node& node, const NodePast& past,
                           WallTime now);
// A machine that was installed again has several nodes of one name. REQUIRES: there is one.
model::NodePtr present_node(const std::vector<model::NodePtr>& of_one_name);

// `machine` has the kind, the name and the id of the machine.
std::vector<Problem> condition_problems(const Problem& machine, const model::Conditions& conditions);

}  // namespace core::health
