// SPDX-License-Identifier: MPL-2.0
// The requests that the `ingress` commands share.
#pragma once

#include "cli/call.h"
#include "core/features/ingress/report.h"

namespace cli {

inline constexpr const char* kIngressPath = "/v1/ingress";

// For requests to kIngressPath itself, where a 404 means that the servers have an earlier release.
inline core::Result<Reply> ingress_reply(core::Result<Reply> reply, std::string_view failing) {
  if (reply.ok()) return reply;
  if (reply.error().code == core::Errc::not_found)
    return core::Error{core::Errc::unsupported, "The ingress needs release 0.4 on all servers"};
  return core::within(failing, std::move(reply).error());
}

// For display.
inline core::Result<core::ingress::Report> read_ingress(const Call& call) {
  constexpr auto kFailing = "Error querying the ingress";
  TRY(const auto reply, ingress_reply(call.api.get(kIngressPath), kFailing));
  return call.shown<core::ingress::Report>(kFailing, reply.body.root());
}

}  // namespace cli
