// SPDX-License-Identifier: MPL-2.0
// Requests to Consul for templates, and the meaning of its answers. No I/O.
#pragma once

#include "core/base/time.h"
#include "core/client/hooks/io.h"
#include "net/http/message.h"

namespace agent::client {

using core::client::hooks::SourceData;

// The path and query of a GET request that blocks until there is a change after `index`; 0: answers at once.
// Empty if Consul does not provide this kind of data.
std::optional<std::string> consul_target(const core::tmpl::Need& need, std::uint64_t index,
                                         core::Duration wait);
core::Result<SourceData> consul_answer(const core::tmpl::Need& need, const net::http::Response& response);

}  // namespace agent::client
