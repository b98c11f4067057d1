// SPDX-License-Identifier: MPL-2.0
// A task as access control names it, whichever allocation runs it; or the tasks that a policy is for.
#pragma once

#include <compare>
#include <string>
#include <string_view>

namespace core::model {

struct Allocation;

struct Workload {
  std::string ns, job, group, task;  // of a policy: the last ones may be empty, which stands for all
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &Workload::ns);
    visit("JobID", &Workload::job);
    visit("Group", &Workload::group);
    visit("Task", &Workload::task);
  }
  friend auto operator<=>(const Workload&, const Workload&) = default;

  bool includes(const Workload& one) const;
  // Whether the task may read this variable of its namespace without a policy: those of its job, of its group
  // and of itself, and the one that all jobs share.
  bool owns_variable(std::string_view path) const;
};

// A child of a periodic or parameterized job has its parent's name, because policies name the parent.
// REQUIRES: the allocation has its job.
Workload workload_of(const Allocation& alloc, std::string task);

}  // namespace core::model
