// SPDX-License-Identifier: MPL-2.0
// Completes the commands of the ingress on the server that receives them: examines their certificates, and
// encrypts their keys.
#pragma once

#include <functional>

#include "core/server/commands/command.h"

namespace agent::server {

using SealItems =
    std::function<core::Result<core::model::SealedItems>(const core::model::VariableKey&, core::ByteView)>;

bool has_ingress_secrets(const core::server::Command& command);
// Whatever the sender has put into the members that are filled here is dropped.
core::Result<core::server::Command> with_sealed_secrets(core::server::Command command, const SealItems& seal);

}  // namespace agent::server
