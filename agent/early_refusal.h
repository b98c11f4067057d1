// SPDX-License-Identifier: MPL-2.0
// Refuses the jobs of a flood before they are parsed or forwarded (core/server/load/shares.h).
#pragma once

#include "core/server/load/shares.h"
#include "net/http/server/router.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent {

core::server::CallerId caller_of(const net::http::Request& request);

class EarlyRefusal {
 public:
  explicit EarlyRefusal(net::uv::Loop& loop) : loop_(loop) {}

  // If not, it learns from the answer to the request.
  bool refuses(const net::http::Request& request, const net::http::Responder& responder);

 private:
  net::uv::Loop& loop_;
  core::server::RecentRefusals recent_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent
