// SPDX-License-Identifier: MPL-2.0
// Turns a seccomp profile of Docker or Podman, whose rules have conditions, into that of a runtime.
#pragma once

#include "core/oci/manifest.h"

namespace core::oci {

struct SeccompContext {
  std::string architecture;  // "amd64"
  Texts capabilities;        // "CAP_CHOWN"
  // Podman's default profile lets any container make user namespaces and use the kernel's keyrings. Docker's
  // does not, but allows some calls that Podman's lacks. With this the result follows Docker.
  bool as_docker = false;
};

// Only known members are passed on, so a job's profile cannot name a listener on the node.
Result<std::string> seccomp_for_runtime(std::string_view profile, const SeccompContext& context);

}  // namespace core::oci
