// SPDX-License-Identifier: MPL-2.0
// The validity of a node's certificate, so that the leader can warn of its end.
#pragma once

#include "agent/config/config.h"
#include "core/model/node/node.h"

namespace agent::client {

// Sets or removes the attributes. Returns whether they have changed.
bool fingerprint_certificate(const config::Config& config, core::model::Node& node);

}  // namespace agent::client
