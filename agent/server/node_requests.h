// SPDX-License-Identifier: MPL-2.0
// Steps that the answers to the requests of nodes share, in the kernel and in features.
#pragma once

#include "agent/server/server_driver.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {

template <class Request>
core::Result<Request> decode_body(core::ByteView body) {
  return core::from_json<Request>(body, {.bytes = core::limits::kFrameBytesMax});
}

// Checks the node's secret, and answers with `answer(view, request)`. Not from a server that lags behind: the
// node would remove the container of a service that was just placed, or an image that was just pushed.
template <class Request, class Answer>
void answer_from_current_state(ServerDriver& driver, core::ByteView body, net::uv::Done<core::Bytes> done,
                               Answer answer) {
  const auto asked = core::from_json<Request>(body);
  if (!asked.ok()) return done(asked.error());
  driver.barrier([&driver, asked = *asked, done = std::move(done),
                  answer](const core::Result<core::server::Answer>& current) mutable {
    if (!current.ok()) return done(current.error());
    const auto& view = *driver.view();
    const auto known = core::server::check_node(view, asked.node, asked.secret_id);
    // An unknown node must not read as an unknown object.
    done(known.ok() ? answer(view, asked) : core::Error{core::Errc::denied, known.error().detail});
  });
}

}  // namespace agent::server
