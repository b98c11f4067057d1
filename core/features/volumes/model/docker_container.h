// SPDX-License-Identifier: MPL-2.0
// A container of the user's Docker, whose volumes may be imported.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::model {

// As `docker inspect` prints it.
struct DockerContainer {
  struct Mount {
    std::string volume = {}, source = {}, destination = {};  // `volume` is empty for a path
    bool writable = false;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Name", &Mount::volume);
      visit("Source", &Mount::source);
      visit("Destination", &Mount::destination);
      visit("RW", &Mount::writable);
    }
  };
  std::string name = {}, started = {};
  bool running = false;
  std::map<std::string, std::string> labels = {};
  std::vector<Mount> mounts = {};
  std::string hostname = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &DockerContainer::name);
    visit("StartedAt", &DockerContainer::started);
    visit("Running", &DockerContainer::running);
    visit("Labels", &DockerContainer::labels);
    visit("Mounts", &DockerContainer::mounts);
    visit("Hostname", &DockerContainer::hostname);
  }
};

}  // namespace core::model
