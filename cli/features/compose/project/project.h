// SPDX-License-Identifier: MPL-2.0
// From a Compose project on the user's machine to a job that can be submitted.
#pragma once

#include "cli/call.h"
#include "cli/common/job_file.h"
#include "cli/features/images/build.h"
#include "core/features/compose/job/translate.h"
#include "core/features/compose/read/read.h"

namespace cli::project {

// Caches each file, so that standard input and pipes can be read more than once.
class LocalFiles final : public core::compose::Files {
 public:
  Entry entry(const std::string& path) const override;
  core::Result<std::string> read(const std::string& path) const override;
  // Adds a file that the caller has already read to the cache.
  void remember(const std::string& path, std::string text) { read_[path] = std::move(text); }

 private:
  mutable std::map<std::string, std::string> read_;
};

// The working directory and the environment of this process.
core::Result<core::compose::ReadOptions> process_options();

// Translates the project. Without `asks_cluster`, the checks against the cluster's nodes and volumes are
// skipped. The warnings include those from reading the project.
core::Result<core::compose::Translation> job_of(const Call& call, const core::compose::Project& project,
                                                bool asks_cluster,
                                                std::optional<core::compose::OneOff> one_off = {},
                                                core::compose::ProjectImages images = {});

struct Builds {
  enum class Do : std::uint8_t {
    build,
    check,         // only whether they could be built
    expect_pushed  // --no-build
  } what = Do::build;
  std::vector<std::string> services = {};  // empty: all
  bool pull = false, quiet = false, no_cache = false;
};
// Builds and pushes the images of the services that have `build`. It checks all of them before it builds one.
// Warnings are printed.
core::Status provide_images(Call& call, const core::compose::Project& project, const Builds& builds);
// What provide_images() would build, unchecked.
core::Result<std::vector<image::Build>> builds_of(const Call& call, const core::compose::Project& project);
std::set<std::string> selected_services(const core::compose::Project& project);
// The service's `image`, or the name that its build gets.
std::string image_of(const core::compose::Project& project, const core::compose::Node& service);

// The job with the text that is stored with its version.
ReadJob as_job_file(const Call& call, core::compose::Translation translation);

using Purpose = JobFilePurpose;
// Reads the file that the command's first word names, which is a job file or a Compose file. To `run` the
// latter, it builds the images.
core::Result<ReadJob> read_job_or_project(Call& call, Purpose purpose, Style style);

}  // namespace cli::project
