// SPDX-License-Identifier: MPL-2.0
// An allocation as listed by the API. Statuses are strings, because an agent in v0.1.2 mode also lists failed
// placements, with the status "failed", which later versions do not have.
#pragma once

#include <string>

#include "core/base/fields.h"

namespace cli {

struct AllocStub {
  core::AllocId id;
  std::string eval_id, node_id, node_name, task_group, desired_status, client_status, client_description;
  std::uint64_t job_version = 0;
  core::Index create_index;
  core::WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &AllocStub::id);
    visit("EvalID", &AllocStub::eval_id);
    visit("NodeID", &AllocStub::node_id);
    visit("NodeName", &AllocStub::node_name);
    visit("TaskGroup", &AllocStub::task_group);
    visit("DesiredStatus", &AllocStub::desired_status);
    visit("ClientStatus", &AllocStub::client_status);
    visit("ClientDescription", &AllocStub::client_description);
    visit("JobVersion", &AllocStub::job_version);
    visit("CreateIndex", &AllocStub::create_index);
    visit("CreateTime", &AllocStub::create_time);
    visit("ModifyTime", &AllocStub::modify_time);
  }
  // Not a real allocation: a group that could not be placed.
  bool failed_placement() const { return desired_status == "failed"; }
};

}  // namespace cli
