// SPDX-License-Identifier: MPL-2.0
// PUT adds a server, or renews its entry, and answers with the other servers. DELETE removes it.
#include "agent/discovery/rendezvous_messages.h"
#include "agent/http/routes.h"

namespace agent::http {

void visit_rendezvous(const Call& call) {
  const auto& self = call.api().self;
  if (!self.rendezvous_visit)
    return call.fail(404, "this agent is not a rendezvous: atlas_rendezvous is not enabled");
  auto answer = self.rendezvous_visit(
      call.request().headers.find(discovery::kRendezvousTokenHeader).value_or(""), call.request().body);
  answer.ok() ? call.ok(std::move(*answer)) : call.fail(answer.error());
}

void leave_rendezvous(const Call& call) {
  const auto& self = call.api().self;
  if (!self.rendezvous_leave)
    return call.fail(404, "this agent is not a rendezvous: atlas_rendezvous is not enabled");
  const auto& request = call.request();
  const auto parameter = [&](std::string_view name) {
    return std::string(request.query.get(name).value_or(""));
  };
  const auto left =
      self.rendezvous_leave(request.headers.find(discovery::kRendezvousTokenHeader).value_or(""),
                            parameter("infrastructure"), parameter("address"));
  left.ok() ? call.ok("{}") : call.fail(left.error());
}

}  // namespace agent::http
