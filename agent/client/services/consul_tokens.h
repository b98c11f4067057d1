// SPDX-License-Identifier: MPL-2.0
// Consul tokens of tasks and services. Each logs in with its workload identity, if the servers sign one for
// Consul. A proxy's configuration contains its token, and the job can read it, so it must never be the
// agent's: without an identity, the agent creates one with only the rights of the proxy's service.
//
// A record in `directory` keeps each token over a restart of the agent, until its allocation has ended.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "agent/discovery/http_service.h"
#include "core/client/io.h"
#include "core/server/rpc/client_api.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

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
  void of_task(const core::client::TaskId& task, Done done);
  // `owner.task` is empty for a service of the group.
  void of_service(const core::client::TaskId& owner, const std::string& service, Done done);
  // Errc::denied: the agent's token may not create tokens.
  void of_proxy(const core::client::TaskId& proxy, const std::string& service, Done done);
  // Consul does not know this token: its holder logs in again at its next use.
  void lost(const std::string& token);
  // Deletes the tokens of allocations for which `is_live` is false, and retries until Consul has answered.
  // The function must stay valid.
  void sweep(std::function<bool(const core::AllocId&)> is_live);

 private:
  struct Record {
    std::string alloc, task, accessor, secret;
    std::string identity = {};  // empty: the agent has created the token
    bool lost = false;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("AllocID", &Record::alloc);
      visit("Task", &Record::task);
      visit("AccessorID", &Record::accessor);
      visit("SecretID", &Record::secret);
      visit("Identity", &Record::identity);
    }
  };
  using Holder = std::tuple<std::string, std::string, std::string>;  // allocation, task, identity
  bool is_first(const Holder& holder, Done done);
  void log_in(const Holder& holder, const std::string& method, Done done);
  void on_signed(const Holder& holder, const std::string& method,
                 const core::server::SignedIdentity& identity);
  void on_token(const Holder& holder, const core::Result<core::Bytes>& answer);
  core::Result<std::string> keep(const Holder& holder, Record record);
  void finish(const Holder& holder, const core::Result<std::string>& token);
  void revoke(const std::string& name);

  net::uv::Loop& loop_;
  Options options_;
  discovery::HttpService consul_;
  core::Logger log_;
  std::map<std::string, Record> records_;  // by the name of their file
  std::map<Holder, std::vector<Done>> waiting_;
  std::set<std::string> revoking_;
  std::function<bool(const core::AllocId&)> is_live_;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
