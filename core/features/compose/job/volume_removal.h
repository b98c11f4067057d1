// SPDX-License-Identifier: MPL-2.0
// Decides which of a project's volumes `compose down -v` deletes. As in Docker Compose, those are the named
// and anonymous volumes of the active services. Project folders and paths of the node are never deleted.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/features/compose/read/project.h"
#include "core/model/job/job.h"

namespace core::compose {

class VolumeRemoval {
 public:
  // `files` is null if only the project's name is known; else it was read with ReadOptions::all_resources.
  // `job` is null if none is registered. If services are `named`, only they count, whatever their profiles.
  VolumeRemoval(std::string project, const Project* files, const model::Job* job,
                const std::vector<std::string>& named, bool remove_orphans = false);

  // Why a volume that the project has created is kept. Empty if it is deleted.
  std::string why_kept(const std::string& volume) const;
  // True for an anonymous volume of a selected service, and for a volume for a VOLUME of its image.
  bool is_anonymous(const std::string& volume) const;
  // True if the job must not be purged, because it is the only record that inactive services use a volume.
  bool keeps_job() const { return !in_use_.empty(); }

 private:
  void add_mounts(const Project& files, const Node& service, std::set<std::string>& out) const;

  std::string project_;
  bool has_files_;
  // The volumes that the files give to the selected services, and to the other services.
  std::set<std::string> selected_, others_;
  std::set<std::string> in_use_;  // the volumes that the job's inactive services and orphans use
  std::set<std::string> anonymous_, image_prefixes_;  // of the selected services
  std::set<std::string> declared_;
};

}  // namespace core::compose
