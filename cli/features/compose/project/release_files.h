// SPDX-License-Identifier: MPL-2.0
// The files and values for a `compose run`, which works on production's data. Nearly every clone has a `.env`
// for development, and that must not reach production unasked.
#pragma once

#include "cli/features/compose/project/stored_env.h"
#include "cli/features/images/builder.h"

namespace cli::project {

struct FollowedSettings {
  std::string ns, branch;
  std::vector<std::string> files;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &FollowedSettings::ns);
    visit("Branch", &FollowedSettings::branch);
    visit("Files", &FollowedSettings::files);
  }
};
// Unset unless the cluster follows a repository for the project, and nobody has deployed over that by hand.
core::Result<std::optional<FollowedSettings>> followed_settings(
    const Call& call, const std::string& project, const std::optional<core::model::Job>& registered);

class ReleaseFiles {
 public:
  // If the project is deployed from git, this checks the deployed commit out beside the user's clone, and
  // points `options` there. They then have the values of a git run, and of the shell only those of `passed`.
  core::Status open(const Call& call, const std::vector<std::string>& passed,
                    core::compose::ReadOptions& options, const core::compose::Files& files);
  bool is_from_git() const { return is_from_git_; }

 private:
  image::Scratch scratch_;
  bool is_from_git_ = false;
};

// Refuses a `.env` that nobody has named, and that hides a stored value.
core::Status check_stored_values_apply(const core::compose::ReadOptions& options,
                                       const core::compose::Project& project);

}  // namespace cli::project
