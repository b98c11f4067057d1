// SPDX-License-Identifier: MPL-2.0
// The cluster's own catalogue of services.
#include "agent/http/routes.h"

namespace agent::http {

void service(const Call& call) { call.read(cs::GetService{call.id()}, "service not found"); }

// /v1/service/NAME/ID: removes one instance.
void delete_service(const Call& call) {
  const auto& path = call.id();
  const auto slash = path.find('/');
  const auto ns = call.request().query.get("namespace").value_or("");
  if (slash == 0) return call.fail(400, "missing service name");
  if (slash == std::string::npos || slash + 1 == path.size()) return call.fail(400, "missing service id");
  core::server::DeleteService command{.ns = ns.empty() ? "default" : std::string(ns),
                                      .name = path.substr(0, slash),
                                      .id = path.substr(slash + 1)};
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& answer) {
    answer.ok() ? call.ok_empty(answer->index) : call.fail(answer.error());
  });
}

}  // namespace agent::http
