// SPDX-License-Identifier: MPL-2.0
// /v1/images/attachment-secret. With this secret, the same files are encrypted to the same image on any
// machine. Without it, the image's digest cannot be used to confirm a guess of the files' contents.
#include "agent/features/images/http/images.h"
#include "agent/server/local_gateway.h"
#include "core/base/text/base64.h"

namespace agent::http {

core::Status read_attachment_secret(const Call& call) {
  TRY(const auto ns, one_namespace(call));
  if (const auto& body = call.request().body; !body.empty()) TRY(core::json::parse(body));
  auto* const local = dynamic_cast<server::LocalGateway*>(&call.gateway());
  if (local == nullptr) return core::Error{core::Errc::unsupported, "this agent keeps no secrets"};
  local->attachment_secret(ns, [call](const core::Result<core::Bytes>& secret) {
    secret.ok() ? call.ok(R"({"Secret":")" + core::to_base64(*secret) + "\"}") : call.fail(secret.error());
  });
  return core::ok_status();
}

}  // namespace agent::http
