// SPDX-License-Identifier: MPL-2.0
// Builds the image of a Compose service with the user's docker, podman or buildah, and pushes it to the
// cluster.
//
// A task refers to a pushed image by its plain name. The servers resolve that name to the pushed content when
// the job is planned or registered. So a job's text does not change with a build, and can be generated
// without one. A build that produces a different image still causes an update.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/call.h"

namespace cli::image {

struct OpenArchive;

struct Build {
  // The service's `image`, or else "<project>-<service>".
  std::string name;
  // The service's `build` as JSON, in the long form that `config --format json` prints. Paths are absolute,
  // but for `dockerfile`, which is relative to `context`.
  std::string json;
  std::string platform = {};  // the service's or the nodes'; empty: that of the builder
  // The project's top-level secrets, for `build.secrets`: the path of a file, or the value.
  std::map<std::string, std::string> secret_files = {}, secret_values = {};
  bool no_cache = false, pull = false, quiet = false;  // flags of the command
  std::vector<std::string> further_names = {};         // of other services with the same build
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &Build::name);
    visit("Build", &Build::json);
    visit("Platform", &Build::platform);
    visit("SecretFiles", &Build::secret_files);
    visit("SecretValues", &Build::secret_values);
    visit("FurtherNames", &Build::further_names);
  }
};

struct BuildFault {
  std::string key;  // below `build`: "entitlements"; empty: `build` itself
  std::string text;
  bool refuses = true;  // otherwise a warning
};
// The errors and warnings that the build would have, including a missing builder. Changes nothing.
std::vector<BuildFault> check_build(const Call& call, const Build& build);

// Builds the image, and pushes it to the namespace of `call.api`. Prints the builder's output and one line
// about the push to stderr. Returns the text for the task's `image`.
core::Result<std::string> build_and_push(Call& call, const Build& build);
// Its two halves, for a builder that must not have the token.
core::Status build_archive(const Call& call, const Build& build, const std::string& path);
core::Status push_build(const Call& call, const Build& build, const OpenArchive& archive);

// Empty if the namespace of `call.api` has no pushed image of that name.
core::Result<std::string> pushed_digest(const Call& call, const std::string& name);

}  // namespace cli::image
