// SPDX-License-Identifier: MPL-2.0
// Consul tokens for the proxies of services. A proxy's configuration contains its token, and the job can read
// it, so it must never be the agent's. Each proxy gets a token with only the identity of its service; it is
// created with the agent's token, and deleted when the allocation has ended.
//
// A record in `directory` keeps each token over a restart of the agent.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "agent/discovery/http_service.h"
#include "core/client/io.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace agent::client::services {

class ProxyTokens {
 public:
  // `consul`: with the agent's token.
  ProxyTokens(net::uv::Loop& loop, discovery::HttpService::Options consul, std::string directory,
              core::Logger logger);

  // The token is empty if Consul has no access control. Errc::denied: the agent's token may not create
  // tokens. `done` is never called before get() has returned.
  void get(const core::client::TaskId& proxy, const std::string& service, net::uv::Done<std::string> done);
  // Deletes the tokens of allocations for which `goes_on` is false, and retries until Consul has answered.
  // The function must stay valid.
  void sweep(std::function<bool(const core::AllocId&)> goes_on);

 private:
  struct Record {
    std::string alloc, task, accessor, secret;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("AllocID", &Record::alloc);
      visit("Task", &Record::task);
      visit("AccessorID", &Record::accessor);
      visit("SecretID", &Record::secret);
    }
  };
  core::Result<std::string> keep(const core::client::TaskId& proxy, const core::Bytes& answer);
  void revoke(const std::string& name);

  net::uv::Loop& loop_;
  discovery::HttpService consul_;
  std::string directory_;
  core::Logger log_;
  std::map<std::string, Record> records_;  // by the name of their file
  std::set<std::string> revoking_;
  std::function<bool(const core::AllocId&)> goes_on_;
  net::uv::Timer again_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
