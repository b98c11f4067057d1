// SPDX-License-Identifier: MPL-2.0
// Runs git with the login of a repository.
#pragma once

#include "cli/call.h"

namespace cli::git {

class Remote {
 public:
  // Reads the login from the cluster. `known_hosts` empty: the first key of the host is accepted.
  static core::Result<Remote> open(const Api& api, const std::string& source, const std::string& url,
                                   const std::string& known_hosts, bool sends_token);

  // Returns the output, with that of stderr. The error has its last lines.
  core::Result<std::string> git(const std::string& folder, std::vector<std::string> words,
                                std::optional<core::Duration> patience = {}) const;
  // With what the connections have added.
  std::string known_hosts() const;

 private:
  std::vector<std::string> env_;
};

// Deletes all that is in the folder, which is a mount.
core::Status empty_folder(const std::string& folder);

}  // namespace cli::git
