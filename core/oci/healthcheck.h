// SPDX-License-Identifier: MPL-2.0
// The HEALTHCHECK of an image, as its configuration and an engine's description of a container have it.
#pragma once

#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::oci {

struct Healthcheck {
  std::vector<std::string> test;  // "CMD" and a command, "CMD-SHELL" and a script, or "NONE"
  std::int64_t interval = 0, start_period = 0, start_interval = 0;  // in nanoseconds; 0: not set
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Test", &Healthcheck::test);
    visit("Interval", &Healthcheck::interval);
    visit("StartPeriod", &Healthcheck::start_period);
    visit("StartInterval", &Healthcheck::start_interval);
  }
};

// `shell`: the image's SHELL, if it has one.
inline Result<std::vector<std::string>> command_of(const Healthcheck& check, std::vector<std::string> shell) {
  const auto& test = check.test;
  if (test.size() < 2 || (test[0] != "CMD" && test[0] != "CMD-SHELL"))
    return Error{Errc::not_found,
                 "the check has from_image, but the image has no HEALTHCHECK, or the task disables it"};
  if (test[0] == "CMD")
    shell.clear();
  else if (shell.empty())
    shell = {"/bin/sh", "-c"};
  shell.insert(shell.end(), test.begin() + 1, test.end());
  return shell;
}

}  // namespace core::oci
