// SPDX-License-Identifier: MPL-2.0
// The mounts of a container, besides the kernel's file systems.
#pragma once

#include "core/container/spec.h"
#include "core/oci/manifest.h"

namespace core::oci {

using container::Mount;

// Returns the task's mounts and the image's volumes, with parents before their children, and with the options
// that a runtime takes; a volume keeps "nocopy". Options that would make a mount something else are refused.
Result<std::vector<Mount>> mounts_of(const std::vector<Mount>& asked, const ImageConfig& image);

// Adds the flags of the mount that has a bind's source, such as "noexec", and drops the options that would
// lift them. crun clears every flag that the options do not name, and so does runc for a read-only bind.
void keep_flags(Mount& bind, const Texts& of_source);

}  // namespace core::oci
