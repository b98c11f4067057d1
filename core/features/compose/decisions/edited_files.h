// SPDX-License-Identifier: MPL-2.0
// Which mounted files of a project differ from those of its containers, and the version of its job that
// delivers them in place (core/model/job/derived/revisions.h).
#pragma once

#include <set>

#include "core/features/compose/read/project.h"
#include "core/model/job/derived/revisions.h"

namespace core::compose {

// True for a file or folder of the project, also as a config or a secret.
bool is_mounted_path(const model::Attach& use);

// The project with only the job's services, and of those only the mounts of its paths. Its translation has
// the attachments of the whole one, and no other edit of the Compose file can make it fail.
Project only_mounts(Project project, const model::Job& registered);

// The revisions of the job's mounted paths.
model::Revisions path_revisions(const model::Job& job);
// The task's mounts whose revision is not the one in `local`.
std::vector<model::Attach> edited_mounts(const model::Task& task, const model::Revisions& local);
// The services that need a new container to get another content of the attachment.
std::set<std::string> replaced_for(const model::Job& job, const std::string& name);
// Asks for in-place revisions of the contents. Returns the services that mount one.
std::set<std::string> request_in_place(model::Job& job, const model::AttachmentContents& contents);

// Undoes in `next` what `up` would only do to start the services that `stop` and `restart` have marked.
void keep_run_state(const model::Job& registered, model::Job& next);

}  // namespace core::compose
