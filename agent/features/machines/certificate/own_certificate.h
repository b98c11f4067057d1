// SPDX-License-Identifier: MPL-2.0
// The files of an agent with `tls.auto_renew`: reads them for core/features/machines/membership/renewal.h,
// and replaces them. All functions block.
#pragma once

#include <string>

#include "agent/config/config.h"
#include "core/base/log.h"
#include "core/features/machines/membership/renewal.h"

namespace agent {

// Errc::unsupported without `tls.auto_renew`.
core::Result<core::server::HeldCertificate> held_certificate(const config::Config& config);
core::Result<std::string> own_public_key(const config::Config& config);
// The id of the member that has the agent's key.
core::Result<std::string> own_member(const config::Config& config);
// REQUIRES: `tls.ca_key_file` is set.
core::Result<std::string> sign_own_certificate(const config::Config& config);
core::Status store_certificate(const config::Config& config, const std::string& certificate,
                               const core::Logger& log);
// For a server that is about to listen: signs a new certificate if the current one is unusable.
core::Status repair_certificate(const config::Config& config, core::WallTime now, const core::Logger& log);

}  // namespace agent
