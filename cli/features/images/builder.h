// SPDX-License-Identifier: MPL-2.0
// The user's docker, podman or buildah. NOMAD_BUILDER names the one to use.
#pragma once

#include <string>
#include <vector>

#include "cli/command.h"

namespace cli::image {

using Words = std::vector<std::string>;

struct Builder {
  enum class Kind { docker, podman, buildah };
  Kind kind = Kind::docker;
  std::string program;

  Words saving(const std::string& image, const std::string& archive) const;
};

// The first one that is installed and works.
core::Result<Builder> find_builder(const Context& context);
// The first one that has the image.
core::Result<Builder> builder_with(const Context& context, const std::string& image);
// True if `docker build` is buildx, which may leave the image in its build cache unless --load is given.
bool builds_with_buildx(const Context& context, const Builder& builder);
// Runs the program. Its output goes to stderr; with `quiet` only into the error, if it fails.
core::Status run_builder(const Context& context, const Words& words, bool quiet);

// TMPDIR, or else /var/tmp: images are too large for a /tmp in memory.
std::string scratch_root(const Context& context);
// A temporary directory that only the user can read. The destructor deletes it.
class Scratch {
 public:
  Scratch() = default;
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch();
  core::Status make(const Context& context);
  std::string file(const std::string& name) const { return path_ + "/" + name; }
  // Returns the path of the new file.
  core::Result<std::string> write(const std::string& name, std::string_view text) const;

 private:
  std::string path_;
};

// Writes a registries.conf that makes podman and buildah resolve short image names at Docker Hub, and returns
// its path. Empty if the user's own configuration names search registries.
core::Result<std::string> search_docker_hub(const Context& context, const Scratch& scratch);

}  // namespace cli::image
