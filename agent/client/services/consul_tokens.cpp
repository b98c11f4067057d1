// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/consul_tokens.h"

#include <utility>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/fields.h"
#include "core/model/job/connect/consul_identity.h"
#include "net/http/target.h"

namespace agent::client::services {
namespace {

using TokenRecord = core::client::services::ConsulAccess::Record;
using TokenResponse = core::client::services::ConsulAccess::Response;

std::string token_request(const core::client::TaskId& proxy, const std::string& service) {
  core::json::Writer w;
  w.begin_object();
  w.key("Description");
  w.string("Nomad: task " + proxy.task + " of allocation " + proxy.alloc.text);
  w.key("ServiceIdentities");
  w.begin_array();
  w.begin_object();
  w.key("ServiceName");
  w.string(service);
  w.end_object();
  w.end_array();
  w.end_object();
  return w.take();
}

bool says(const core::Error& error, std::string_view words) {
  return error.detail.find(words) != std::string::npos;
}

std::map<std::string, TokenRecord> stored_tokens(const std::string& directory) {
  std::map<std::string, TokenRecord> out;
  for (const auto& name : posix::list(directory))
    if (const auto text = posix::read_file(directory + "/" + name); text.ok())
      if (auto record = core::from_json<TokenRecord>(*text); record.ok()) out[name] = std::move(*record);
  return out;
}

core::Result<TokenResponse> token_in(const core::Result<core::Bytes>& answer) {
  if (!answer.ok() && says(answer.error(), "with 401"))  // "ACL support disabled"
    return TokenResponse(TokenRecord{});
  if (!answer.ok()) return answer.error();
  auto record = core::from_json<TokenRecord>(*answer);
  if (!record.ok() || record->secret.empty())
    return core::Error{core::Errc::unavailable, "Consul's login response contains no ACL token"};
  return TokenResponse(std::move(*record));
}

core::Result<TokenResponse> identity_in(const core::Result<core::server::SignedIdentities>& answer) {
  if (!answer.ok() || answer->identities.size() != 1)
    return core::Error{core::Errc::unavailable,
                       "the servers did not sign a workload identity for Consul: " +
                           (answer.ok() ? "the servers run another release" : answer.error().detail)};
  const auto& identity = answer->identities.front();
  // The servers answer "task not found" for a service of the group that has no identity.
  if (identity.refused == "identity not found" || identity.refused == "task not found")
    return TokenResponse(std::string());
  if (!identity.refused.empty()) return core::Error{core::Errc::not_found, identity.refused};
  return TokenResponse(identity.token);
}

}  // namespace

ConsulTokens::ConsulTokens(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      consul_(loop, options_.consul, core::Logger()),
      machine_(
          loop, [this](Machine::Output& out) { carry_out(out); }, stored_tokens(options_.directory),
          options_.consul.headers.find(discovery::kConsulTokenHeader).has_value(), std::move(logger)) {
  for (auto* method : {&options_.task_method, &options_.service_method})
    if (method->empty()) *method = "nomad-workloads";
}

void ConsulTokens::ask(For kind, const core::client::TaskId& task, const std::string& service, Done done) {
  waiting_[++last_ticket_] = std::move(done);
  machine_.tell(Machine::Ask{last_ticket_, kind, task, service});
}

void ConsulTokens::carry_out(Machine::Output& out) {
  for (const auto& name : out.erased) (void)paths::remove_tree(options_.directory + "/" + name);
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { start(request, machine_.reply_to<Machine::Replied>(call.id)); },
               call.request);
  for (const auto& answer : out.tokens)
    loop_.defer(lifetime_.guard([done = std::move(waiting_.extract(answer.first).mapped()),
                                 token = answer.second]() mutable { done(token); }));
}

void ConsulTokens::start(const Machine::Sign& request, Reply reply) const {
  const auto& holder = request.holder;
  options_.sign(
      {holder.task.alloc, holder.task.task, holder.identity},
      [reply = std::move(reply)](const core::Result<core::server::SignedIdentities>& answer) mutable {
        reply(identity_in(answer));
      });
}

void ConsulTokens::start(const Machine::LogIn& request, Reply reply) {
  const auto& method = request.holder.identity == core::model::kConsulIdentity ? options_.task_method
                                                                               : options_.service_method;
  const std::map<std::string, std::string> login{{"AuthMethod", method}, {"BearerToken", request.jwt}};
  consul_.send(
      net::http::Method::post, "/v1/acl/login", core::to_json(login),
      [reply = std::move(reply), method](const core::Result<core::Bytes>& answer) mutable {
        if (answer.ok()) return reply(token_in(answer));
        reply(token_in(core::within("cannot log in to Consul with auth method " + core::quoted(method),
                                    answer.error())));
      },
      "");
}

void ConsulTokens::start(const Machine::Create& request, Reply reply) {
  consul_.put("/v1/acl/token", token_request(request.proxy, request.service),
              [reply = std::move(reply)](const core::Result<core::Bytes>& answer) mutable {
                reply(token_in(answer));
              });
}

void ConsulTokens::start(const Machine::Store& request, Reply reply) const {
  auto stored = posix::make_directories(options_.directory, 0700);
  if (stored.ok())
    stored =
        posix::replace_file(options_.directory, request.name, core::to_compact_json(request.record), false);
  stored.ok() ? reply(TokenResponse()) : reply(stored.error());
}

void ConsulTokens::start(const Machine::Revoke& request, Reply reply) {
  const auto& record = request.record;
  auto answered = [reply = std::move(reply)](const core::Result<core::Bytes>& answer) mutable {
    const bool gone = answer.ok() || answer.error().code == core::Errc::not_found ||
                      says(answer.error(), "Cannot find token") ||
                      discovery::is_unknown_token(answer.error());
    gone ? reply(TokenResponse()) : reply(answer.error());
  };
  if (record.identity.empty())
    consul_.send(net::http::Method::delete_, "/v1/acl/token/" + net::http::percent_encode(record.accessor),
                 {}, std::move(answered));
  else
    consul_.send(net::http::Method::post, "/v1/acl/logout", {}, std::move(answered), record.secret);
}

}  // namespace agent::client::services
