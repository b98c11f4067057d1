// SPDX-License-Identifier: MPL-2.0
// A file or folder of the user's machine that seeds a volume, with all that this machine can tell of its
// files: what git tracks and ignores, what belongs to a database, and what the owner has declared.
#pragma once

#include "cli/features/compose/project/git_files.h"
#include "cli/features/compose/project/large_files.h"
#include "core/features/compose/job/translate.h"
#include "core/model/volume/seed_manifest.h"

namespace cli::project {

class LocalFolder {
 public:
  // `content`: its attachment, after refer_to_large(). `directory`: that of the project.
  static core::Result<LocalFolder> read(const core::compose::ProjectFolder& folder,
                                        const std::string& directory, const core::model::Attachment& content,
                                        const core::model::VolumeMount& mount);

  bool is_file() const { return !manifest_.files.front().is_folder; }
  // Whether some file is not known to be source.
  bool may_have_data() const;
  // Why git has told nothing of a folder in a repository; otherwise empty.
  const std::string& git_problem() const { return git_problem_; }

  // Paths from here on are those of the volume.
  core::model::Seed seed() const;
  bool has_followed_link_at(const std::string& path) const;
  // Those of the paths, which this folder lacks, whose deletion git has recorded. The manifest gets them too.
  std::set<std::string> note_deleted(const std::vector<std::string>& lacking);
  // The files without `data`, and the manifest. REQUIRES: `data` is sorted.
  LocalTree upload(const std::vector<std::string>& data) const;

 private:
  core::Status describe_files();
  std::string name_for_git(const core::model::ManifestFile& file) const;
  void restore_links();
  void ask_git();
  void mark_data(const core::compose::ProjectFolder& folder);
  std::string local_path(const std::string& path) const;

  std::string volume_, subpath_, git_problem_;
  LocalTree tree_;
  core::model::SeedManifest manifest_;  // has the same files as the tree
  std::set<std::string> followed_;      // the links of which the attachment has copies
  std::optional<GitFiles> git_;
};

}  // namespace cli::project
