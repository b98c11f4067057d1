// SPDX-License-Identifier: MPL-2.0
// Translates a Compose project into a job. The job is made as the text of a job file and then parsed, so what
// `compose convert` prints is what `compose up` runs.
//
// The job's ID is the project's name, and its meta has kProjectMeta. Each service is a task with the
// service's name. The task is in a group of that name, unless the service uses another one's network
// (`network_mode: service:NAME`): then it is in that one's group. The host volumes that the job creates are
// the project's own. One deployment covers all services, also those that wait for others and those that run
// to completion.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/compose/read/project.h"
#include "core/model/job/job.h"

namespace core::compose {

// A key of the job's meta, with the project's name.
inline constexpr const char* kProjectMeta = "compose_project";
// A further key for the job of `compose run`, with the service's name.
inline constexpr const char* kOneOffMeta = "compose_run";

// What is at a path of the user's machine. A link at the path itself is followed.
struct LocalPath {
  enum class Kind : std::uint8_t {
    absent,
    file,
    folder,
    unusable,  // too large, unreadable, a socket or a device
  };
  // Of a folder. Parents come before their contents.
  struct Entry {
    enum class Kind : std::uint8_t { file, folder, link };
    Kind kind = Kind::file;
    std::string path;  // below the folder: "conf.d/site.conf"
    std::uint32_t mode = 0644;
    std::string content;  // of a link: its target
  };
  Kind kind = Kind::absent;
  std::uint32_t mode = 0644;
  std::string content;  // of a file
  std::vector<Entry> entries;
  std::string trouble;  // why it is unusable: "is larger than 4 MiB"
};

// A node that is ready and eligible.
struct NodeFacts {
  std::string name;
  std::map<std::string, std::string> attributes;  // as GET /v1/node/:id has them
};

// `compose run`: a batch job with only this service, in the project's networks and with its volumes. It has
// no dependencies, health check, restarts or ingress. The caller first writes the command's options (command,
// environment, user, tty, ports and so on) into the service's node, and removes `ports` if they are not
// wanted.
struct OneOff {
  std::string service, job_id;
  bool use_aliases = false;
};

struct Facts {
  std::string ns;                          // empty: the job file names none
  std::map<std::string, LocalPath> paths;  // for each of local_paths(); a missing one is absent
  // What the cluster has. Unset if it was not asked, as for `convert`: then nothing is refused because of it.
  std::optional<std::vector<NodeFacts>> nodes;
  std::optional<std::set<std::string>> volumes;  // the names of the namespace's host volumes
  std::optional<OneOff> one_off;
};

// The absolute paths on the user's machine that the translation needs to know.
std::set<std::string> local_paths(const Project& project);

struct Translation {
  std::string text;  // the job file
  model::Job job;    // parsed from `text`, not canonicalized
  // What the job refers to by name and the servers store encrypted. A value is a LocalPath of kind `file`.
  std::map<std::string, LocalPath> stored;
  std::vector<std::string> warnings;  // "compose.yaml:12: services.web.mac_address: ..."
};

// Errc::invalid with a line for each refusal, in the form of the warnings.
Result<Translation> translate(const Project& project, const Facts& facts);

}  // namespace core::compose
