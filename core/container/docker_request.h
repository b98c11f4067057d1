// SPDX-License-Identifier: MPL-2.0
// Encodes a specification as the body of POST /containers/create, for Docker and Podman.
#pragma once

#include "core/container/spec.h"

namespace core::container {

struct DockerTarget {
  std::string image;  // its name, which `docker ps` shows
  bool podman = false;
  // Docker joins no namespace by its file, but only that of a container: this one holds the group's.
  std::string holder = {};
};

std::string docker_request(const Spec& spec, const DockerTarget& target);

}  // namespace core::container
