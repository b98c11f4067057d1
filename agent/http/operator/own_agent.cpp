// SPDX-License-Identifier: MPL-2.0
// /v1/agent/host and /v1/agent/schedulers: what an agent tells about its machine and its workers.
#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "agent/http/operator/host_report.h"
#include "agent/http/other_node.h"
#include "agent/http/own_node.h"
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"

namespace agent::http {
namespace {

constexpr std::string_view kNoSchedulers = "only servers have schedulers";

struct SchedulersBody : config::Schedulers {
  std::string server_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("server_id", &SchedulersBody::server_id);
    Schedulers::fields(visit);
  }
};

// Whether this is the id of the agent's own node, or enough of it. An agent that passes a request on has
// found out whose name or which beginning of an id it is.
bool is_own(const Call& call, std::string_view node) {
  constexpr std::size_t kEnough = 8;
  const auto* own = call.api().own_node;
  if (own == nullptr) return false;
  const auto& self = own->node.node();
  const bool found = passed_for(call.request()).has_value();
  return self.id.text == node || (found && self.name == node) ||
         ((found || node.size() >= kEnough) && self.id.text.starts_with(node));
}

}  // namespace

bool asks_another(const Call& call) {
  const auto& query = call.request().query;
  const auto& self = call.api().self;
  const auto node = query.get("node_id").value_or(""), server = query.get("server_id").value_or("");
  if (!node.empty() && !server.empty()) {
    call.fail(400, "Cannot target node and server simultaneously");
    return true;
  }
  if (!node.empty()) {
    if (is_own(call, node)) return false;
    resolve(call.with_id(std::string(node)), core::server::ObjectKind::node,
            [](const Call& found) { pass_to_node(found, core::server::ObjectKind::node, found.id()); });
    return true;
  }
  if (server.empty() || server == self.name || server == self.name + "." + self.region) return false;
  const auto wanted = server == "leader" && self.leader_id ? self.leader_id() : std::string(server);
  if (call.region() != self.region)
    call.fail(400, "server_id must name a server in the agent's own region");
  else if (wanted.empty())
    call.fail(500, "No cluster leader");
  else if (wanted == self.server_id)
    return false;
  else
    call.pass_to(wanted);
  return true;
}

// Shows files and names of this machine: without ACLs only to those who have enabled it.
void agent_diagnosis(const Call& call) {
  if (asks_another(call)) return;
  call.api().self.diagnose([call](const core::Result<cs::AgentFacts>& facts) {
    facts.ok() ? call.ok(core::to_json(*facts)) : call.fail(facts.error());
  });
}

void agent_host(const Call& call) {
  const auto& self = call.api().self;
  if (!call.api().enforces_acl() && !self.debug)
    return call.fail(403, "Permission denied: neither enable_debug nor ACLs are on");
  if (asks_another(call)) return;
  const auto& query = call.request().query;
  const auto asked = query.get("node_id").value_or(query.get("server_id").value_or(""));
  const auto submitted = call.api().streams.worker.submit(
      []() -> core::Result<std::string> { return host_report(); },
      [call, agent = std::string(asked)](core::Result<std::string> host) {
        if (!host.ok()) return call.fail(host.error());
        call.ok(agent.empty() ? std::move(*host)
                              : "{\"AgentID\":" + core::to_json(agent) + ",\"HostData\":" + *host + "}");
      });
  if (!submitted.ok()) call.fail(submitted.error());
}

void agent_schedulers(const Call& call) {
  const auto& self = call.api().self;
  self.schedulers_json ? call.ok(self.schedulers_json()) : call.fail(400, kNoSchedulers);
}

void schedulers_config(const Call& call) {
  const auto& self = call.api().self;
  if (!self.schedulers) return call.fail(400, kNoSchedulers);
  const auto now = self.schedulers();
  call.ok(core::to_json(SchedulersBody{{now.workers, now.on()}, self.server_id}));
}

core::Status set_schedulers_config(const Call& call) {
  const auto& self = call.api().self;
  if (!self.set_schedulers) return core::invalid(std::string(kNoSchedulers));
  TRY(const auto request, body_as<SchedulersBody>(call));
  if (const auto valid = request.check(); !valid.ok())
    return core::invalid("Invalid request: " + valid.error().detail);
  self.set_schedulers({request.workers, request.enabled});
  schedulers_config(call);
  return core::ok_status();
}

}  // namespace agent::http
