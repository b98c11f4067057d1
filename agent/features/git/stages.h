// SPDX-License-Identifier: MPL-2.0
// The process of a task of the driver `git`. It stays root, reads nothing of a repository, and runs each
// stage (cli/features/git/stages) in a sandbox that has only what the stage needs:
//
//   stage    identity   checkout    plan        images      builder's storage
//   fetch    yes        writable
//   plan     yes        read-only   writable
//   build               read-only   read-only   writable    writable
//   deploy   yes        read-only   read-only   read-only
//
// Only `build` runs code of the repository. Only `fetch` and `poll` ask for the login.
#pragma once

#include <string>

namespace agent::git {

inline constexpr const char* kStagesHelper = "git-stages";

struct StagesRequest {
  std::string order;  // encoded
  std::string cache;  // its folder
  std::string socket, resolver_file, hosts_file;
};

// The arguments are the members of a StagesRequest. NOMAD_TOKEN has the task's identity.
int stages_main(int argc, char** argv);

// Does nothing while a task uses the cache. Blocking.
void remove_cache(const std::string& folder);

}  // namespace agent::git
