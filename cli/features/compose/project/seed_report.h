// SPDX-License-Identifier: MPL-2.0
// Words what the plans of a project's seedings mean for its owner.
#pragma once

#include "cli/features/compose/project/requests.h"
#include "core/features/compose/job/translate.h"
#include "core/model/volume/seeding.h"

namespace cli::project {

// Where a file or folder of the project seeds a volume. It is the first place if several services mount it.
struct SeededPlace {
  std::string service;
  core::model::VolumeMount mount;
  core::compose::ProjectFolder folder;
  std::vector<ProjectVolume> volumes = {};  // of that name; a global service has one on each node
  bool is_file = false;
};

class SeedReport {
 public:
  SeedReport(const Call& call, std::string project, bool is_silent)
      : call_(call), project_(std::move(project)), is_silent_(is_silent) {}

  void add(const SeededPlace& place, core::model::SeedPlan plan, bool is_one_off);
  // Errc::conflict if source was changed on both sides.
  core::Status refusal() const;
  void print() const;
  // Prints the warning, unless this command has done so. It compares a folder for each job and each attempt.
  void warn(const std::string& text) const;

 private:
  std::string replacing_commands(const SeededPlace& place) const;

  const Call& call_;
  std::string project_;
  bool is_silent_;
  std::string conflicts_, databases_, removals_, kept_, shared_;  // lists of paths
  std::vector<std::string> changed_data_;                         // warnings
};

// True for the first call with that text in this command.
bool is_first_mention(const std::string& text);

}  // namespace cli::project
