// SPDX-License-Identifier: MPL-2.0
// Asks nodes to look up the images of a project, and stores its pins (core/features/compose/job/images.h) in
// a Nomad variable.
#pragma once

#include "cli/features/compose/project/project.h"

namespace cli::project {

class Pinning {
 public:
  using Services = std::set<std::string>;
  struct Options {
    bool dry_run = false;  // an image that cannot be found is only a warning
    bool asks = false;     // ask for confirmation before a legacy container loses files
    bool quiet = false;
    std::optional<core::compose::OneOff> one_off = {};
    bool foresees = false;  // even in a dry run, an image that cannot be found is an error
    bool builds = true;     // the real run would build the images of services with `build`
  };
  // The references must outlive the object.
  Pinning(const Call& call, const core::compose::Project& project,
          const std::optional<core::model::Job>& registered, Options options);

  // Translates the project with the images that are known so far.
  core::Result<core::compose::Translation> translate() const;
  const core::compose::ProjectImages& images() const { return images_; }
  // Resolves the images of these services. `draft` comes from translate(), and is the job as it would be
  // submitted. A legacy service stays legacy unless `draft` replaces its container or its image was pulled.
  // Returns true if the caller should translate and call again, because the new pins may replace further
  // legacy services.
  core::Result<bool> settle(const core::compose::Translation& draft, const Services& services);
  // Warns of the files that these services lose, or will lose, for lack of a volume.
  core::Status confirm_losses(const Services& services) const;
  // Asks the registry for the service's image, which it gets at its next `up`.
  core::Status pull(const core::compose::Translation& draft, const std::string& service);
  // Stores the pins that settle() and pull() have changed.
  core::Status store() const;

 private:
  core::Result<core::compose::ServiceImage> find(const core::compose::Translation& draft,
                                                 const std::string& service, bool refresh);
  core::Status settle_one(const core::compose::Translation& draft, const std::string& service);

  const Call& call_;
  const core::compose::Project& project_;
  const core::model::Job* registered_;
  Options options_;
  core::compose::ProjectImages images_;
  core::Result<core::compose::ServiceImages> stored_;
  core::compose::ServiceImages pins_;
  std::set<std::string> refreshed_;            // names of images
  std::map<std::string, std::string> pushed_;  // digests by the image's name; empty: it is not pushed
};

}  // namespace cli::project
