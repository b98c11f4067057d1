// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/source_queries.h"

#include <cstdlib>
#include <utility>

#include "agent/client/templates/cluster_answers.h"
#include "agent/discovery/consul_options.h"
#include "net/http/client/proxy.h"

namespace agent::client {
namespace {

constexpr core::Duration kDefaultQueryWait = std::chrono::minutes(5);
// Consul adds a random time to the wait of a blocking query.
constexpr core::Duration kQueryWaitSlack = std::chrono::seconds(40);

}  // namespace

SourceQueries::SourceQueries(net::uv::Loop& loop, const config::Config& config, Gateway& servers)
    : loop_(loop),
      servers_(servers),
      region_(config.region),
      wait_(config.client.templates.block_query_wait.count() > 0 ? config.client.templates.block_query_wait
                                                                 : kDefaultQueryWait),
      consul_(discovery::consul_options(config.consul)),
      http_(loop) {}

SourceQueries::Cancel SourceQueries::refuse(core::Error error, Done done) {
  loop_.defer([done = std::move(done), error = std::move(error)]() mutable { done(error); });
  return [] {};
}

SourceQueries::Cancel SourceQueries::send(const core::client::hooks::QuerySource& asked,
                                          const core::model::Node& node, const std::string& consul_token,
                                          Done done) {
  const auto& need = asked.need;
  if (auto query = cluster_query(need, asked.index, wait_)) {
    if (!need.datacenter.empty() && need.datacenter != region_)
      return refuse({core::Errc::unsupported,
                     "templates can only read their own region, not " + core::quoted(need.datacenter)},
                    std::move(done));
    query->sender.node = node.id;
    query->sender.secret_id = node.secret_id;
    const auto cancellation = query->cancellation = std::make_shared<core::server::Cancellation>();
    servers_.query(std::move(*query), [&loop = loop_, need, done = std::move(done)](
                                          const core::Result<core::server::QueryAnswer>& answer) mutable {
      if (!answer.ok())
        return loop.defer([done = std::move(done), error = answer.error()]() mutable { done(error); });
      auto value = cluster_answer(need, answer->json.get());
      value.ok() ? done(SourceData{std::move(*value), answer->index.value}) : done(value.error());
    });
    return [cancellation] { cancellation->cancel(core::server::Cancellation::Mode::drop); };
  }
  const auto target = consul_target(need, asked.index, wait_);
  if (!target)
    return refuse({core::Errc::unsupported, "this release does not support this kind of template query"},
                  std::move(done));
  if (!consul_.ok()) return refuse(consul_.error(), std::move(done));
  auto headers = consul_->headers;
  if (!consul_token.empty()) headers.set(discovery::kConsulTokenHeader, consul_token);
  net::http::Outgoing request{.target = consul_->where.base_path + *target,
                              .headers = std::move(headers),
                              .tls = consul_->tls,
                              .timeout = wait_ + kQueryWaitSlack};
  const auto server = net::http::route_by_proxy(loop_, consul_->where, request, ::getenv);
  if (!server.ok()) return refuse(server.error(), std::move(done));
  const auto call =
      http_.send(*server, std::move(request),
                 [need, done = std::move(done)](const core::Result<net::http::Response>& response) mutable {
                   response.ok() ? done(consul_answer(need, *response)) : done(response.error());
                 });
  return [this, call] { http_.cancel(call); };
}

}  // namespace agent::client
