// SPDX-License-Identifier: MPL-2.0
// Finds out whether a cluster still accepts this machine, by showing its certificate to a server.
#pragma once

#include <optional>
#include <string>

#include "cli/call.h"
#include "core/features/machines/membership/enrollment.h"

namespace cli::enroll {

// Why the certificate in `tls_dir` is unusable, as a sentence without its full stop. Unset if the server at
// `host` accepts it. An error means that this could not be determined.
core::Result<std::optional<std::string>> certificate_refusal(const Call& call, const std::string& tls_dir,
                                                             const std::string& host,
                                                             const core::server::ClusterInfo& server);

}  // namespace cli::enroll
