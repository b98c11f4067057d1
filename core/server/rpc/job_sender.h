// SPDX-License-Identifier: MPL-2.0
// Without ACLs, a client agent decodes a job itself and sends it by RPC. It adds its feature level to that
// request, for core/model/log/stripped_job.h.
#pragma once

#include "core/model/view.h"
#include "core/server/commands/command.h"

namespace core::server {

// REQUIRES: `body` is a JSON object with members.
Bytes with_own_level(Bytes body);
// `command` was decoded from `body`.
Status check_job_sender(const RegisterJob& command, ByteView body, const model::StateView& view);

}  // namespace core::server
