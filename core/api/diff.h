// SPDX-License-Identifier: MPL-2.0
// The differences between two versions of a job, in the API's form. Values are text. A changed object lists
// its unchanged fields too, as context.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/model/job/job.h"

namespace core::model {

enum class DiffType { none, added, deleted, edited };
constexpr std::array<std::string_view, 4> words(DiffType) { return {"None", "Added", "Deleted", "Edited"}; }

struct FieldDiff {
  DiffType type = DiffType::none;
  std::string name, old, now;
  std::vector<std::string> annotations;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &FieldDiff::type);
    visit("Name", &FieldDiff::name);
    visit("Old", &FieldDiff::old);
    visit("New", &FieldDiff::now);
    visit("Annotations", &FieldDiff::annotations);
  }
};

struct ObjectDiff {
  DiffType type = DiffType::none;
  std::string name;
  std::vector<FieldDiff> members;
  std::vector<ObjectDiff> objects;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &ObjectDiff::type);
    visit("Name", &ObjectDiff::name);
    visit("Fields", &ObjectDiff::members);
    visit("Objects", &ObjectDiff::objects);
  }
};

struct TaskDiff : ObjectDiff {
  std::vector<std::string> annotations;
  template <class Visit>
  static void fields(Visit&& visit) {
    ObjectDiff::fields(visit);
    visit("Annotations", &TaskDiff::annotations);
  }
};

struct GroupDiff : ObjectDiff {
  std::vector<TaskDiff> tasks;
  std::map<std::string, std::uint64_t> updates;
  template <class Visit>
  static void fields(Visit&& visit) {
    ObjectDiff::fields(visit);
    visit("Tasks", &GroupDiff::tasks);
    visit("Updates", &GroupDiff::updates);
  }
};

struct JobDiff {
  DiffType type = DiffType::none;
  JobId id;
  std::vector<FieldDiff> members;
  std::vector<ObjectDiff> objects;
  std::vector<GroupDiff> groups;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Type", &JobDiff::type);
    visit("ID", &JobDiff::id);
    visit("Fields", &JobDiff::members);
    visit("Objects", &JobDiff::objects);
    visit("TaskGroups", &JobDiff::groups);
  }
};

// REQUIRES: both jobs are canonicalize()d. `old` is null for a new job.
JobDiff diff(const Job* old, const Job& now);

// The number of a group's allocations to which a plan does each of these things.
struct DesiredUpdates {
  std::uint64_t ignore = 0, place = 0, migrate = 0, stop = 0, in_place = 0, destructive = 0, canary = 0,
                preemptions = 0, disconnect = 0, reconnect = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ignore", &DesiredUpdates::ignore);
    visit("Place", &DesiredUpdates::place);
    visit("Migrate", &DesiredUpdates::migrate);
    visit("Stop", &DesiredUpdates::stop);
    visit("InPlaceUpdate", &DesiredUpdates::in_place);
    visit("DestructiveUpdate", &DesiredUpdates::destructive);
    visit("Canary", &DesiredUpdates::canary);
    visit("Preemptions", &DesiredUpdates::preemptions);
    visit("Disconnect", &DesiredUpdates::disconnect);
    visit("Reconnect", &DesiredUpdates::reconnect);
  }
};

// Adds to the diff what each change leads to, such as "forces create".
void annotate(JobDiff& diff, const std::map<std::string, DesiredUpdates>& groups);

}  // namespace core::model
