// SPDX-License-Identifier: MPL-2.0
// Encodes a specification as the body of POST /containers/create, for Docker and Podman.
#pragma once

#include "core/base/time.h"
#include "core/container/spec.h"

namespace core::container {

struct DockerTarget {
  std::string image;  // its name, which `docker ps` shows
  bool podman = false;
  // Docker joins no namespace by its file, but only that of a container: this one holds the group's.
  std::string holder = {};
};

inline constexpr std::chrono::seconds kEngineStopTimeout{10};  // the default, and the least that is given

// The task's kill_signal and kill_timeout, as the node limits it. The engine needs them when it stops the
// container by itself, as at a shutdown of the machine.
struct StopSettings {
  std::string signal = {};  // empty: that of the image
  Duration timeout = {};
};

std::string docker_request(const Spec& spec, const DockerTarget& target, const StopSettings& stop = {});

}  // namespace core::container
