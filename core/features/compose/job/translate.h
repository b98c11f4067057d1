// SPDX-License-Identifier: MPL-2.0
// Translates a Compose project into a job. The job is made as the text of a job file and then parsed, so what
// `compose convert` prints is what `compose up` runs, but for the facts of the cluster.
//
// The job's ID is the project's name, and its meta has kProjectMeta. Each service is a task with the
// service's name. The task is in a group of that name, unless the service uses another one's network
// (`network_mode: service:NAME`): then it is in that one's group. The host volumes that the job creates are
// the project's own. One deployment covers all services, also those that wait for others and those that run
// to completion.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/features/compose/job/images.h"
#include "core/features/compose/job_kind.h"
#include "core/features/compose/read/project.h"
#include "core/model/job/attachment.h"
#include "core/model/job/job.h"

namespace core::compose {

// A node that is ready and eligible.
struct NodeFacts {
  std::string name;
  std::map<std::string, std::string> attributes;  // as GET /v1/node/:id has them
  std::map<std::string, std::string> meta = {};
  std::string id = {};
  std::string oci_health = {};  // what its built-in engine says, such as the package that it lacks
};

// `compose run`: a batch job with only this service, in the project's networks and with its volumes. It has
// no dependencies, health check, restarts or ingress. The caller first writes the command's options (command,
// environment, user, tty, ports and so on) into the service's node, and removes `ports` if they are not
// wanted.
struct OneOff {
  std::string service, job_id;
  bool use_aliases = false;
  std::set<std::string> own_paths = {};  // local paths that only its flags mount; these seed no volume
  bool scheduled = false;                // the periodic job of its `x-schedule`
};

struct Facts {
  std::string ns;  // empty: the job file names none
  // What is at each of local_paths(), or why it cannot be uploaded. Errc::not_found: there is nothing.
  std::map<std::string, Result<model::Attachment>> paths;
  std::map<std::string, std::pair<std::int64_t, std::int64_t>> owners;  // of those paths: uid and gid
  // What the cluster has. Unset if it was not asked, as for `convert`: then nothing is refused because of it.
  std::optional<std::vector<NodeFacts>> nodes;
  std::optional<std::set<std::string>> volumes;  // the names of the namespace's host volumes
  std::optional<OneOff> one_off;
  ProjectImages images;
};

// The absolute paths on the user's machine that the translation needs to know.
std::set<std::string> local_paths(const Project& project);

struct Translation {
  std::string text;                                  // the job file
  model::Job job;                                    // parsed from `text`, not canonicalized
  model::AttachmentContents attachments;             // to be submitted with the job
  std::vector<std::string> warnings;                 // "compose.yaml:12: services.web.mac_address: ..."
  std::map<std::string, std::vector<NodeId>> nodes;  // that suit each group; empty if they are not known
};

// Errc::invalid with a line for each refusal, in the form of the warnings.
Result<Translation> translate(const Project& project, const Facts& facts);

}  // namespace core::compose
