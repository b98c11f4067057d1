// SPDX-License-Identifier: MPL-2.0
// Sends the blocking queries of templates, to the servers or to Consul.
#pragma once

#include <functional>
#include <string>

#include "agent/config/config.h"
#include "agent/discovery/http_service.h"
#include "agent/gateway.h"
#include "core/client/hooks/io.h"
#include "net/http/client/client.h"

namespace agent::client {

class SourceQueries {
 public:
  using Done = net::uv::Done<core::client::hooks::SourceData>;
  using Cancel = std::function<void()>;

  // `servers` must outlive the object.
  SourceQueries(net::uv::Loop& loop, const config::Config& config, Gateway& servers);

  // `done` is never called before this call has returned. `consul_token` empty: the agent's.
  Cancel send(const core::client::hooks::QuerySource& query, const core::model::Node& node,
              const std::string& consul_token, Done done);

 private:
  Cancel refuse(core::Error error, Done done);

  net::uv::Loop& loop_;
  Gateway& servers_;
  std::string region_;
  core::Duration wait_;  // of a blocking query
  core::Result<discovery::HttpService::Options> consul_;
  net::http::Client http_;
};

}  // namespace agent::client
