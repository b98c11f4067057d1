// SPDX-License-Identifier: MPL-2.0
// The records that the servers keep about a job besides its specification: the text that a version was
// written in, the tag of a version, and how its groups were scaled.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/fields.h"
#include "core/model/record.h"

namespace core::model {

// A job file as its author wrote it, with the values of its variables.
struct JobSubmission {
  std::string source;
  std::string format;                                 // "hcl2", "hcl1" or "json"
  std::map<std::string, std::string> variable_flags;  // given one by one
  std::string variables;                              // the text of all variable files
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Source", &JobSubmission::source);
    visit("Format", &JobSubmission::format);
    visit("VariableFlags", &JobSubmission::variable_flags);
    visit("Variables", &JobSubmission::variables);
  }
  // An estimate that is quick to make.
  std::size_t size() const;
  friend bool operator==(const JobSubmission& a, const JobSubmission& b) { return same_fields(a, b); }
};

// A name for one version of a job. A version with a tag is kept however many follow.
struct VersionTag {
  std::string name, description;
  WallTime tagged;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &VersionTag::name);
    visit("Description", &VersionTag::description);
    visit("TaggedTime", &VersionTag::tagged);
  }
  friend bool operator==(const VersionTag& a, const VersionTag& b) { return same_fields(a, b); }
};
Status validate(const VersionTag& tag);

// A change of a group's count, or only a note from a program that scales groups.
struct ScalingEvent {
  WallTime time;
  std::optional<std::int64_t> count;  // unset: nothing was changed
  std::int64_t previous_count = 0;
  std::string message;
  bool error = false;
  json::Raw meta;
  std::optional<std::string> eval_id;
  Index create_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Time", &ScalingEvent::time);
    visit("Count", &ScalingEvent::count);
    visit("PreviousCount", &ScalingEvent::previous_count);
    visit("Message", &ScalingEvent::message);
    visit("Error", &ScalingEvent::error);
    visit("Meta", &ScalingEvent::meta);
    visit("EvalID", &ScalingEvent::eval_id);
    visit("CreateIndex", &ScalingEvent::create_index);
  }
  friend bool operator==(const ScalingEvent& a, const ScalingEvent& b) { return same_fields(a, b); }
};
struct GroupScaling {
  std::string group;
  ScalingEvent event;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Group", &GroupScaling::group);
    visit("Event", &GroupScaling::event);
  }
  friend bool operator==(const GroupScaling& a, const GroupScaling& b) { return same_fields(a, b); }
};

// The newest events of each group, newest first. They are stored as one record for each job.
using ScalingHistory = std::map<std::string, std::vector<ScalingEvent>>;
RecordKey scaling_record(std::string_view ns, std::string_view job);
ScalingHistory scaling_history(const RecordPtr& record);  // of null: empty
// The record after one more event.
Record with_event(const RecordKey& key, const RecordPtr& before, GroupScaling scaling);

}  // namespace core::model
