// SPDX-License-Identifier: MPL-2.0
// The RPC methods of core/features/images/model/node_api.h and core/model/alloc/kept_container.h.
#pragma once

#include "agent/server/queries/queries.h"
#include "agent/server/server_driver.h"

namespace agent::server {

bool is_image_request(std::uint16_t method);
// `driver` and `queries` must outlive the request.
void answer_image_request(ServerDriver& driver, Queries& queries, std::uint16_t method, core::ByteView body,
                          net::uv::Done<core::Bytes> done);

}  // namespace agent::server
