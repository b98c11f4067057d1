// SPDX-License-Identifier: MPL-2.0
// The moves that core/sched/rebalance.h proposes, as the API shows them.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

struct ProposedMove {
  AllocId alloc;
  std::string ns;
  JobId job_id;
  std::string group, name, why;
  NodeId from, to;
  std::string from_name, to_name;
  bool parts_replicas = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AllocID", &ProposedMove::alloc);
    visit("Namespace", &ProposedMove::ns);
    visit("JobID", &ProposedMove::job_id);
    visit("TaskGroup", &ProposedMove::group);
    visit("Name", &ProposedMove::name);
    visit("Reason", &ProposedMove::why);
    visit("FromNodeID", &ProposedMove::from);
    visit("FromNodeName", &ProposedMove::from_name);
    visit("ToNodeID", &ProposedMove::to);
    visit("ToNodeName", &ProposedMove::to_name);
    visit("PartsReplicas", &ProposedMove::parts_replicas);
  }
};
struct ProposedMoves {
  std::vector<ProposedMove> moves;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Moves", &ProposedMoves::moves);
  }
};

}  // namespace core::server
