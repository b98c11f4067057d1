// SPDX-License-Identifier: MPL-2.0
// Node attributes from the metadata service of a cloud, named as in Nomad: platform.<cloud>.* and
// unique.platform.<cloud>.*. Separate from fingerprint.h, because the service is asked only if the operator
// names the cloud.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/model/node/node.h"

namespace agent::client {

// Adds the attributes, and the link to the instance. `address` is that of the service; empty: the link-local
// one that all clouds use. Blocks, and gives up at the first request without an answer; after an error the
// node is unchanged. REQUIRES: `cloud` is one of config::kClouds.
core::Status fingerprint_cloud(const std::string& cloud, const std::string& address, core::model::Node& node);

}  // namespace agent::client
