// SPDX-License-Identifier: MPL-2.0
// Recognises the directories of HashiCorp Nomad. They have the same names as ours and other formats: an agent
// that used them would set the client's state aside, kill its tasks as unknown, and begin an empty cluster.
#pragma once

#include <optional>
#include <string>

#include "agent/config/config.h"

namespace agent {

// Errc::conflict, with a sentence for the operator, if one of the configured directories is HashiCorp's. Only
// reads; call it before anything is written.
core::Status refuse_foreign_data(const config::Config& config);

// A sentence if the server's directory has the file with which HashiCorp Nomad recovers from an outage.
std::optional<std::string> unread_peers_file(const config::Config& config);

}  // namespace agent
