// SPDX-License-Identifier: MPL-2.0
// A request with a `kCaller` is served to clients over RPC. It names the senders that the request allows
// while ACLs are enabled. Without them anyone may send all.
#pragma once

#include <cstdint>

namespace core::model {

enum class Caller : std::uint8_t {
  anyone,
  node,      // the request has a node's id and secret, which are checked where it is carried out
  by_query,  // check_query() decides
  none,      // the HTTP API of a client passes such requests on to a server instead, with their token
};

}  // namespace core::model
