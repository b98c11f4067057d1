// SPDX-License-Identifier: MPL-2.0
// Translates a Compose project into a job. The job is generated as the text of a job file and then parsed. So
// `compose convert` prints the job that `compose up` runs, except for what depends on the cluster's state.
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
  // The health description of the node's `oci` driver, which may name a missing package.
  std::string oci_health = {};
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
  // The content at each of local_paths(), or why it cannot be uploaded. Errc::not_found if the path does not
  // exist.
  std::map<std::string, Result<model::Attachment>> paths;
  std::map<std::string, std::pair<std::int64_t, std::int64_t>> owners;  // of those paths: uid and gid
  // The cluster's nodes and volumes. Unset if the cluster was not queried, as for `convert`. The checks that
  // need them are then skipped.
  std::optional<std::vector<NodeFacts>> nodes;
  std::optional<std::set<std::string>> volumes;  // the names of the namespace's host volumes
  std::optional<OneOff> one_off;
  ProjectImages images;
};

// The absolute paths on the user's machine that the translation needs to know.
std::set<std::string> local_paths(const Project& project);

// A mounted file or folder of the project.
struct ProjectFolder {
  std::string path;  // on the user's machine
  std::string root =
      {};  // the path that its whole volume stands for; empty if there is none, or it is not known
  // What `x-data` says, by the path in the folder. The empty path is the folder itself.
  std::map<std::string, bool> declared = {};
  std::vector<std::string> covered = {};  // the paths in it at which other volumes are mounted
};

struct Translation {
  std::string text;                       // the job file
  model::Job job;                         // parsed from `text`, not canonicalized
  model::AttachmentContents attachments;  // to be submitted with the job
  std::vector<std::string> warnings;      // "compose.yaml:12: services.web.mac_address: ..."
  // The nodes that suit each group. Empty if the cluster's nodes are not known.
  std::map<std::string, std::vector<NodeId>> nodes;
  std::string directory = {};                         // of the project
  std::map<std::string, ProjectFolder> folders = {};  // by the name of the attachment
};

// Errc::invalid with a line for each refusal, in the form of the warnings.
Result<Translation> translate(const Project& project, const Facts& facts);

}  // namespace core::compose
