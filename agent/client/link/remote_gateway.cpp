// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/remote_gateway.h"

#include <chrono>
#include <utility>
#include "net/rpc/answer.h"

#include "agent/gateway_log.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/log/payload.h"
#include "core/server/queries/query_wire.h"
#include "core/server/rpc/command_wire.h"
#include "core/server/rpc/job_sender.h"
#include "core/server/rpc/methods.h"
#include "net/secure/keys.h"

namespace agent::client {
namespace {

namespace cs = core::server;

// This timeout is longer than the longest blocking query.
constexpr core::Duration kTimeout = std::chrono::minutes(6);

core::Result<cs::QueryAnswer> answer_in(const core::Result<core::Bytes>& body) {
  TRY(auto reply, net::rpc::decoded<cs::QueryReply>(body));
  cs::QueryAnswer answer;
  if (reply.found) answer.json = std::make_shared<const std::string>(std::move(reply.json));
  answer.index = reply.index;
  answer.known_leader = reply.known_leader;
  answer.last_contact = reply.last_contact;
  answer.next_token = std::move(reply.next_token);
  return answer;
}

}  // namespace

net::rpc::CallId RemoteGateway::call(std::uint16_t method, core::Bytes body, bool repeatable,
                                     net::uv::Done<core::Bytes> done) {
  auto servers = servers_();
  if (servers.empty()) {
    done(core::Error{core::Errc::unavailable,
                     "no servers: this client knows no server address; check client.servers or server_join"});
    return 0;
  }
  return pool_.request(std::move(servers), method, std::move(body),
                       {.timeout = kTimeout, .repeatable = repeatable}, std::move(done));
}

void RemoteGateway::command(cs::Command command, net::uv::Done<cs::Answer> done) {
  command_from({}, std::move(command), std::move(done));
}

void RemoteGateway::command_from(const core::model::Origin& origin, cs::Command command,
                                 net::uv::Done<cs::Answer> done) {
  auto [method, body] = cs::to_wire(command);
  if (method == cs::RegisterJob::kMethod) body = cs::with_own_level(std::move(body));
  call(method, core::model::with_origin(std::move(body), origin), false,
       [done = std::move(done)](core::Result<core::Bytes> answer) mutable {
         done(net::rpc::decoded<cs::Answer>(answer));
       });
}

void RemoteGateway::query(cs::Query query, net::uv::Done<cs::QueryAnswer> done) {
  const std::size_t blocks = query.min_index > 0 ? 1 : 0;
  if (blocking_ + blocks > core::limits::kBlockingQueriesMax)
    return done(core::Error{core::Errc::busy, "this agent has reached its limit of " +
                                                  std::to_string(core::limits::kBlockingQueriesMax) +
                                                  " blocking queries"});
  blocking_ += blocks;
  query.sender.node = node_;
  query.sender.secret_id = secret_;
  const auto cancellation = std::exchange(query.cancellation, nullptr);
  const auto wire = cs::to_wire(query);
  const net::uv::SharedDone answer(std::move(done));  // the cancellation races with the servers
  const auto id =
      call(cs::Query::kMethod, core::to_compact_json(wire), true,
           lifetime_.guard([this, blocks, cancellation, answer](const core::Result<core::Bytes>& body) {
             blocking_ -= blocks;
             if (cancellation) cancellation->on_cancel({});
             answer(answer_in(body));
           }));
  if (id == 0 || !cancellation) return;
  query.min_index = 0;
  cancellation->on_cancel(
      lifetime_.guard([this, id, blocks, at_once = std::move(query), answer](cs::Cancellation::Mode mode) {
        pool_.cancel(id);
        blocking_ -= blocks;
        if (mode == cs::Cancellation::Mode::answer_now) this->query(at_once, answer);
      }));
}

void RemoteGateway::leader(bool stale, net::uv::Done<std::string> done) {
  call(cs::AskStatus::kMethod, core::to_compact_json(cs::AskStatus{stale}), true,
       [done = std::move(done)](core::Result<core::Bytes> body) mutable {
         auto status = net::rpc::decoded<cs::ClusterStatus>(body);
         if (!status.ok()) return done(status.error());
         done(std::move(status->leader));
       });
}

void RemoteGateway::save_state(bool, net::uv::Done<SavedState> done) {
  done(core::Error{core::Errc::unsupported, "this agent is not a server: save the snapshot from a server"});
}

void RemoteGateway::restore_state(ByteSource, RestoreOptions, net::uv::Done<Restoration> done) {
  done(core::Error{core::Errc::unsupported, "this agent is not a server: restore the snapshot on a server"});
}

void RemoteGateway::read_log(core::Index, net::uv::Done<LogPage> done) {
  done(core::Error{core::Errc::unsupported, "this agent is not a server: only servers have a Raft log"});
}

void RemoteGateway::remove_server(cs::ServerName, net::uv::Done<core::Unit> done) {
  done(core::Error{core::Errc::unsupported,
                   "this agent is not a server: send the request to remove a peer to a server"});
}

void RemoteGateway::hand_over(cs::ServerName, net::uv::Done<cs::HandedOver> done) {
  done(core::Error{core::Errc::unsupported,
                   "this agent is not a server: send the request to transfer leadership to a server"});
}

// Sends only the digest of a token's secret to the servers. A workload identity, which contains dots, is sent
// whole, because the servers verify its signature.
void RemoteGateway::identify(std::string_view secret, net::uv::Done<core::acl::IdentityPtr> done) {
  cs::Query asked{cs::ResolveToken{secret.empty() || secret.find('.') != secret.npos
                                       ? std::string(secret)
                                       : net::secure::secret_digest(secret)}};
  query(std::move(asked), [done = std::move(done)](const core::Result<cs::QueryAnswer>& answer) mutable {
    if (!answer.ok()) return done(answer.error());
    const auto report = core::from_json<core::acl::Report>(answer->json ? *answer->json : "");
    if (!report.ok()) return done(report.error());
    done(core::acl::identify(*report));
  });
}

void RemoteGateway::peers(net::uv::Done<std::vector<std::string>> done) {
  call(cs::AskStatus::kMethod, core::to_compact_json(cs::AskStatus{true}), true,
       [done = std::move(done)](core::Result<core::Bytes> body) mutable {
         auto status = net::rpc::decoded<cs::ClusterStatus>(body);
         if (!status.ok()) return done(status.error());
         done(std::move(status->peers));
       });
}

}  // namespace agent::client
