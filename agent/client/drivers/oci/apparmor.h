// SPDX-License-Identifier: MPL-2.0
// Chooses a container's AppArmor profile, and loads the default one into the kernel.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::client::oci {

// `asked`: of security_opt. Returns the name of a profile, or an empty text for none. A profile that the task
// names must be available. So must the default, on a node that has AppArmor. Blocking.
core::Result<std::string> apparmor_profile(const std::string& asked, bool privileged,
                                           std::vector<std::string>& remarks);

}  // namespace agent::client::oci
