// SPDX-License-Identifier: MPL-2.0
// Derives the options of gossip from the configuration: name, tags and addresses. The keys come from the
// keyring file.
#pragma once

#include "agent/config/config.h"
#include "agent/server/cluster/gossip_host.h"
#include "core/base/id.h"
#include "net/uv/address.h"

namespace agent::server {

// `rpc`: where others reach our RPC port, "host:port". Errors: the advertised address is not an IP, or the
// name or the tags are too long.
core::Result<GossipHost::Options> gossip_options(const config::Config& config, const core::ServerId& id,
                                                 const std::string& rpc);

}  // namespace agent::server
