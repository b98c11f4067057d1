// SPDX-License-Identifier: MPL-2.0
// Keeps the list of problems (core/health/problem.h).
#pragma once

#include <map>
#include <set>
#include <utility>

#include "core/health/problem.h"

namespace core::leader {

class ProblemTracker {
 public:
  // By id. A new leader begins with the stored list.
  const std::map<std::string, health::Problem>& current() const { return current_; }
  // The ids of the problems that began, changed or ended since the last call. For one caller.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }
  // Whether this leader has looked at everything once. Before that, a problem that is absent may still exist.
  bool complete() const { return complete_; }
  // The `alert` blocks whose receivers refuse messages, each with the error. Replaces the last list.
  void set_refusals(std::map<std::string, std::string> errors) { refusals_ = std::move(errors); }

 private:
  std::map<std::string, health::Problem> current_;
  std::set<std::string> changed_;
  std::map<std::string, std::string> refusals_;
  bool complete_ = false;
};

}  // namespace core::leader
