// SPDX-License-Identifier: MPL-2.0
// The package's files that the program needs where it was installed as one file (packaged.S).
#include "agent/run.h"

extern "C" const char package_unit[], package_tasks_unit[], package_handover_unit[], package_configuration[];

namespace agent {

std::string_view packaged_unit() { return package_unit; }
std::string_view packaged_tasks_unit() { return package_tasks_unit; }
std::string_view packaged_handover_unit() { return package_handover_unit; }
std::string_view packaged_configuration() { return package_configuration; }

}  // namespace agent
