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
// Whether `docker build` is buildx, whose builder may keep the image to itself without --load.
bool builds_with_buildx(const Context& context, const Builder& builder);
// Runs the program. Its output goes to stderr; with `quiet` only into the error, if it fails.
core::Status run_builder(const Context& context, const Words& words, bool quiet);

// TMPDIR, or else /var/tmp: images are too large for a /tmp in memory.
std::string scratch_root(const Context& context);
// A directory that only the user can read, and that goes with the object.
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

// Writes settings for podman and buildah that take a short name as Docker Hub's, and returns their path.
// Empty if the user's settings say where to search.
core::Result<std::string> search_docker_hub(const Context& context, const Scratch& scratch);

}  // namespace cli::image
