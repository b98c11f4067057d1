// SPDX-License-Identifier: MPL-2.0
// Adds this machine's properties to the request for a container: capabilities, devices and seccomp.
#pragma once

#include <string>

#include "core/oci/runtime_config.h"

namespace agent::client::oci {

// `body`: of docker::create_body(). `cgroup`: below "nomad/". `etc`: a directory with hostname, hosts and
// resolv.conf. Blocking.
core::Result<core::oci::Plan> make_plan(const std::string& body, const core::oci::ImageConfig& image,
                                        const std::string& cgroup, const std::string& etc);

}  // namespace agent::client::oci
