// SPDX-License-Identifier: MPL-2.0
// The volumes of the user's Docker. They are reached through the command `docker`, so that no root is needed,
// and its contexts apply.
#pragma once

#include <string>
#include <vector>

#include "cli/command.h"
#include "core/features/volumes/model/docker_container.h"
#include "net/uv/processes/child.h"

namespace cli::docker {

using Words = std::vector<std::string>;
using Container = core::model::DockerContainer;

// Guesses from the environment, the socket and the contexts whether Docker is available, without running it.
bool may_be_there(const Context& context);

// One run of `docker`. Its destruction kills it.
class Run {
 public:
  // `input`: its standard input, or -1. Errc::not_found: Docker is not installed.
  core::Status start(Words words, int input = -1);
  int output() const { return child_.output(); }
  std::string complaint() const;  // what it has written to stderr
  // Returns the rest of its output.
  core::Result<std::string> finish(std::optional<core::Duration> patience = {});

 private:
  net::uv::Descriptor errors_{-1};
  net::uv::Child child_;
};
// The lines that a short command prints.
core::Result<Words> ask(Words words, int input = -1);

// Lists containers, including stopped ones. `filter`: as for `docker ps`.
core::Result<std::vector<Container>> containers(const std::string& filter);

// Whether a container can write to the file or folder, or to a part of it. `path` is absolute, and has no
// links.
bool can_write_to(const Container::Mount& mount, const std::string& path);

// A container that never runs, and has the volume at kMountPoint. `docker cp` needs one.
class Holder {
 public:
  static constexpr const char *kMountPoint = "/volume", *kPrefix = "nomad-transfer-";  // of its name
  explicit Holder(std::string volume);
  Holder(const Holder&) = delete;
  Holder& operator=(const Holder&) = delete;
  ~Holder() { remove(); }
  // Docker creates the volume if it is missing.
  core::Status make(bool writable);
  const std::string& name() const { return name_; }

 private:
  void remove() const;
  std::string volume_, name_;
};

}  // namespace cli::docker
