// SPDX-License-Identifier: MPL-2.0
// The result of a service's check, for display and for deciding whether an allocation is healthy. JSON is the
// API's form.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/base/fields.h"

namespace core::model {

// Only checks in Consul and script checks yield "warning".
enum class CheckStatus { pending, success, warning, failure };
constexpr std::array<std::string_view, 4> words(CheckStatus) {
  return {"pending", "success", "warning", "failure"};
}

struct CheckResult {
  std::string id;
  std::string mode = "healthiness";  // "readiness": does not count for the health of an update
  CheckStatus status = CheckStatus::pending;
  std::int64_t status_code = 0;  // of an HTTP check
  std::string output;
  std::int64_t timestamp = 0;  // seconds since 1970
  std::string group, task, service, check;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &CheckResult::id);
    visit("Mode", &CheckResult::mode);
    visit("Status", &CheckResult::status);
    visit("StatusCode", &CheckResult::status_code);
    visit("Output", &CheckResult::output);
    visit("Timestamp", &CheckResult::timestamp);
    visit("Group", &CheckResult::group);
    visit("Task", &CheckResult::task);
    visit("Service", &CheckResult::service);
    visit("Check", &CheckResult::check);
  }
};
using CheckResults = std::map<std::string, CheckResult>;  // by id

}  // namespace core::model
