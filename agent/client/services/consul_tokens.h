// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::services::ConsulAccess. A record in `directory` keeps each token
// over a restart of the agent.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "agent/discovery/http_service.h"
#include "core/client/services/consul_access.h"
#include "core/server/rpc/client_api.h"
#include "net/uv/step_driver.h"

namespace agent::client::services {

class ConsulTokens {
 public:
  using Done = net::uv::Done<std::string>;
  using Sign =
      std::function<void(core::server::IdentityWanted, net::uv::Done<core::server::SignedIdentities>)>;
  struct Options {
    discovery::HttpService::Options consul;  // with the agent's token
    std::string directory;
    std::string task_method, service_method;  // auth methods in Consul; empty: "nomad-workloads"
    Sign sign;
  };
  ConsulTokens(net::uv::Loop& loop, Options options, core::Logger logger);

  // For all three: `done` is never called before the call has returned. The token is empty if Consul has no
  // access control, and for the first two also if the servers sign no such identity.
  void of_task(const core::client::TaskId& task, Done done) { ask(For::task, task, "", std::move(done)); }
  // `owner.task` is empty for a service of the group.
  void of_service(const core::client::TaskId& owner, const std::string& service, Done done) {
    ask(For::service, owner, service, std::move(done));
  }
  // Errc::denied: the agent's token may not create tokens.
  void of_proxy(const core::client::TaskId& proxy, const std::string& service, Done done) {
    ask(For::proxy, proxy, service, std::move(done));
  }
  void lost(const std::string& token) { machine_.tell(Machine::Lost{token}); }
  void sweep(std::function<bool(const core::AllocId&)> is_live) {
    machine_.tell(Machine::Sweep{std::move(is_live)});
  }

 private:
  using Machine = core::client::services::ConsulAccess;
  using For = Machine::Ask::For;
  using Reply = net::uv::Done<Machine::Response>;

  void ask(For kind, const core::client::TaskId& task, const std::string& service, Done done);
  void carry_out(Machine::Output& out);
  void start(const Machine::Sign& request, Reply reply) const;
  void start(const Machine::LogIn& request, Reply reply);
  void start(const Machine::Create& request, Reply reply);
  void start(const Machine::Store& request, Reply reply) const;
  void start(const Machine::Revoke& request, Reply reply);

  net::uv::Loop& loop_;
  Options options_;
  discovery::HttpService consul_;
  Machine::Ticket last_ticket_ = 0;
  std::map<Machine::Ticket, Done> waiting_;
  net::uv::StepDriver<Machine> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
