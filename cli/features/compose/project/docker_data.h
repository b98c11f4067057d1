// SPDX-License-Identifier: MPL-2.0
// Keeps a project from silently starting on empty volumes while the user's Docker has its data.
#pragma once

#include "cli/call.h"
#include "core/features/compose/job/translate.h"

namespace cli::project {

enum class OnDockerData : std::uint8_t {
  ask,   // Errc::rejected unless the user wants empty volumes
  warn,  // print a warning; the project starts
  tell   // only inform: a dry run starts nothing
};
// Prints the commands that import the data. Docker is asked only if a volume would be created. `running` may
// be null.
core::Status notice_docker_data(const Call& call, const core::compose::Translation& next,
                                const core::model::Job* running, OnDockerData how);

// Says so if a container of the user's Docker can write to the path, whose data is about to move in. With
// `asks`, Errc::rejected unless the user wants to go on.
core::Status notice_local_writers(const Call& call, const std::string& path, bool asks);

}  // namespace cli::project
