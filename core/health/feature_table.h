// SPDX-License-Identifier: MPL-2.0
// What a feature may add to the health of jobs and nodes (core/base/feature.h).
#pragma once

#include <string>
#include <vector>

#include "core/health/verdict.h"

namespace core::health {

// A hook that returns a text returns an empty one if it has nothing to say. The first other text is used.
struct FeatureTable {
  // Replaces the usual remedy for the first cause of a job's problem.
  std::string (*remedy)(const model::Job&, const Cause&) = nullptr;
  // The remedy if room on another node would not help. `unplaced`: the groups with an instance that lacks a
  // node. It takes precedence over `remedy`.
  std::string (*placement_remedy)(const model::StateView&, const model::Job&,
                                  const std::vector<const model::TaskGroup*>& unplaced) = nullptr;

  // These two add a clause, beginning with "; ", to the reason why a group cannot be placed: because nodes
  // have run out of a resource or a port, or because they do not offer the network mode "cluster".
  std::string (*explain_exhausted)(const model::StateView&, const model::Job&,
                                   const model::TaskGroup&) = nullptr;
  std::string (*explain_missing_network)(const model::StateView&) = nullptr;

  // Adds leads for a job (leads.h). They are sorted by their kind afterwards.
  void (*add_leads)(const model::StateView&, const model::Job&, WallTime now, std::vector<Lead>&) = nullptr;
  // Adds problems of a node that is up. Called when the node changes, and every few seconds while it
  // reports a condition or has such a problem.
  void (*add_node_problems)(const model::StateView&, const model::Node&, std::vector<Suspicion>&) = nullptr;
};

}  // namespace core::health
