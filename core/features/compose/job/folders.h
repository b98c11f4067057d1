// SPDX-License-Identifier: MPL-2.0
// Decides which host volume holds a mounted file or folder of the project.
#pragma once

#include "core/features/compose/job/draft.h"

namespace core::compose::drafting {

// True if `path` is `above` or lies below it.
bool is_below(const std::string& path, const std::string& above);

// All paths are absolute paths on the user's machine.
class Folders {
 public:
  // `legacy`: see ProjectImages.
  Folders(const Draft& draft, bool legacy);

  // Null if there is nothing at the path.
  const Result<model::Attachment>* content_at(const std::string& path) const;
  bool is_empty(const std::string& path) const;
  bool has_entry(const std::string& folder, const std::string& path) const;
  // True if the local files at the path are copied into its volume.
  bool seeds(const std::string& path) const { return !legacy_ && uses_.contains(path); }

  bool is_written(const std::string& path) const { return seeds(path) && uses_.at(path).written; }

  // True if services write to a database file that is mounted by itself. The database's log is created next
  // to it, and so is in no volume.
  bool is_lone_database(const std::string& path) const;

  // The path whose volume contains `path`: `path` itself, or a folder above it. Empty if `path` is only
  // uploaded, and has no volume.
  std::string root_of(const std::string& path) const;
  std::string volume_of(const std::string& root) const;
  // The location of `path` inside the volume of `root`.
  std::string subpath_of(const std::string& path, const std::string& root) const;
  // The paths below this one that have volumes of their own, also from earlier versions of the file.
  std::vector<std::string> roots_below(const std::string& path) const;
  ProjectFolder describe(const std::string& path) const;

 private:
  struct Use {
    bool written = false, backed_up = false;
    std::optional<bool> is_data;  // what `x-data` says; true wins over false
  };
  bool is_file(const std::string& path) const;
  std::string file_volume(const std::string& path) const;

  const Draft& draft_;
  bool legacy_;
  std::map<std::string, Use> uses_;  // how each path is mounted, over all services
};

}  // namespace core::compose::drafting
