// SPDX-License-Identifier: MPL-2.0
// The files with which the host's programs resolve names and verify certificates. Links may lead from them to
// any place, such as /run/NetworkManager or /var/lib/ca-certificates, which a process with a root of its own
// must then have too. Blocking.
#pragma once

#include <string>
#include <vector>

namespace agent::client::paths {

// The links on the way to these files, and the files and directories at their ends, as far as they are not
// below one of `shown`. `more`: further files or directories of certificates. Directories come before what is
// in them.
std::vector<std::string> network_files_outside(const std::vector<std::string>& shown,
                                               const std::vector<std::string>& more = {});

}  // namespace agent::client::paths
