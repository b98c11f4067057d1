// SPDX-License-Identifier: MPL-2.0
// The feature level that an event needs of servers, and a job of nodes.
//
// An event declares its level as kSince. A member of an event or of a job declares a later one as a mark in
// its field list, visit("Templates", &Task::templates, kLevel2), which counts if the member is used. A member
// without a mark is as old as its struct, or may be dropped by older agents without harm.
#pragma once

#include <string>

#include "core/base/containers/one_of.h"
#include "core/base/feature_level.h"

namespace core::model {

struct EventKinds;
struct Job;
struct TaskGroup;

struct NeededLevel {
  FeatureLevel level = kLevel1;
  std::string feature;  // the feature that needs the level: the name of an event or of a member
};

// These functions walk through the whole object: call them only when there is an agent below kOwnLevel.
NeededLevel needed_level(const OneOf<EventKinds>& event);
// The level that a node needs to run an allocation of the group.
NeededLevel needed_level(const Job& job, const TaskGroup& group);

}  // namespace core::model
