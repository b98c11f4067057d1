// SPDX-License-Identifier: MPL-2.0
// Requests of servers that only the leader can carry out.
#pragma once

#include <optional>
#include <utility>

#include "agent/server/raft_wire.h"
#include "agent/server/server_driver.h"
#include "core/base/fields.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/passing_on.h"
#include "net/rpc/client_pool.h"

namespace agent::server {

// nullopt: no leader is known, or not its address.
inline std::optional<net::uv::Address> address_of_leader(const ServerDriver& driver, RaftWire& wire) {
  return driver.leader() ? wire.find(*driver.leader()) : std::nullopt;
}

// Sends a request on to the leader. Errc::no_leader if there is none, or if another server has already sent
// it on to this one.
template <class Ask>
void pass_to_leader(const ServerDriver& driver, RaftWire& wire, net::rpc::ClientPool& pool, Ask ask,
                    net::rpc::CallOptions options, net::uv::Done<core::Bytes> done) {
  const auto address = address_of_leader(driver, wire);
  const auto passed = core::server::for_leader(std::move(ask), address.has_value());
  if (!passed.ok()) return done(passed.error());
  pool.request({*address}, Ask::kMethod, core::to_compact_json(*passed), options, std::move(done));
}

}  // namespace agent::server
