// SPDX-License-Identifier: MPL-2.0
// Parts of service checks: when a failing check restarts its task, and the headers of
// HTTP checks.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/job/task.h"

namespace core::model {

inline constexpr std::string_view kConsul = "consul", kNative = "nomad";  // Service::provider

struct CheckRestart {
  std::int64_t limit = 0;  // failures in a row that restart the task; 0: never
  Duration grace = 1s;     // time after the start in which failures do not count
  bool ignore_warnings = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Limit", &CheckRestart::limit);
    visit("Grace", &CheckRestart::grace);
    visit("IgnoreWarnings", &CheckRestart::ignore_warnings);
  }
  friend bool operator==(const CheckRestart& a, const CheckRestart& b) { return same_fields(a, b); }
};

// Nullopt: the check restarts no task. An error if the block does not decode.
Result<std::optional<CheckRestart>> check_restart(const ServiceCheck& check);
// name -> values. Also an error for names that are not valid in HTTP.
using CheckHeaders = std::map<std::string, std::vector<std::string>>;
Result<CheckHeaders> check_headers(const ServiceCheck& check);
// Whether the agent can use this method for an HTTP check; case does not matter, and empty means GET. Checks
// in Consul may use any method.
bool is_check_method(std::string_view method);

}  // namespace core::model
