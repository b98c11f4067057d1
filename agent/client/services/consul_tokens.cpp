// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/consul_tokens.h"

#include <utility>

#include "agent/client/paths/remove_tree.h"
#include "agent/client/posix.h"
#include "core/base/digests/digest.h"
#include "core/base/fields.h"
#include "core/model/job/connect/consul_identity.h"
#include "net/http/target.h"

namespace agent::client::services {
namespace {

constexpr core::Duration kRevokeAgain = std::chrono::minutes(1);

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

}  // namespace

ConsulTokens::ConsulTokens(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      consul_(loop, options_.consul, core::Logger()),
      log_(std::move(logger)),
      again_(loop, [this] {
        revoking_.clear();
        sweep(is_live_);
      }) {
  for (auto* method : {&options_.task_method, &options_.service_method})
    if (method->empty()) *method = "nomad-workloads";
  for (const auto& name : posix::list(options_.directory))
    if (const auto text = posix::read_file(options_.directory + "/" + name); text.ok())
      if (auto record = core::from_json<Record>(*text); record.ok()) records_[name] = std::move(*record);
}

void ConsulTokens::of_task(const core::client::TaskId& task, Done done) {
  log_in({task.alloc.text, task.task, std::string(core::model::kConsulIdentity)}, options_.task_method,
         std::move(done));
}

void ConsulTokens::of_service(const core::client::TaskId& owner, const std::string& service, Done done) {
  log_in({owner.alloc.text, owner.task, std::string(core::model::kServiceIdentityPrefix) + service},
         options_.service_method, std::move(done));
}

void ConsulTokens::of_proxy(const core::client::TaskId& proxy, const std::string& service, Done done) {
  of_service(
      {proxy.alloc, ""}, service, [this, proxy, service, done](const core::Result<std::string>& token) {
        // The code must not be Errc::denied, after which the proxy would start without a token.
        if (!token.ok()) return done(core::Error{core::Errc::unavailable, token.error().detail});
        if (!token->empty() || !options_.consul.headers.find(discovery::kConsulTokenHeader))
          return done(token);
        const Holder holder{proxy.alloc.text, proxy.task, ""};
        if (is_first(holder, done))
          consul_.put("/v1/acl/token", token_request(proxy, service),
                      [this, holder](const core::Result<core::Bytes>& answer) { on_token(holder, answer); });
      });
}

// False: `done` gets the token that the holder has, or that is being fetched.
bool ConsulTokens::is_first(const Holder& holder, Done done) {
  for (const auto& [name, record] : records_)
    if (std::tie(record.alloc, record.task, record.identity) == holder && !record.lost) {
      loop_.defer(lifetime_.guard([done, secret = record.secret] { done(secret); }));
      return false;
    }
  auto& waiting = waiting_[holder];
  waiting.push_back(std::move(done));
  return waiting.size() == 1;
}

void ConsulTokens::log_in(const Holder& holder, const std::string& method, Done done) {
  if (!is_first(holder, std::move(done))) return;
  const auto& [alloc, task, identity] = holder;
  options_.sign(
      {core::AllocId{alloc}, task, identity},
      lifetime_.guard([this, holder, method](const core::Result<core::server::SignedIdentities>& answer) {
        if (answer.ok() && answer->identities.size() == 1)
          return on_signed(holder, method, answer->identities.front());
        const auto why = answer.ok() ? "the servers run another release" : answer.error().detail;
        finish(holder, core::Error{core::Errc::unavailable,
                                   "the servers did not sign a workload identity for Consul: " + why});
      }));
}

// A missing identity is recorded too, so that the node needs no server after a restart.
void ConsulTokens::on_signed(const Holder& holder, const std::string& method,
                             const core::server::SignedIdentity& identity) {
  // Servers of release 0.2 answer "task not found" for the services of a group.
  if (identity.refused == "identity not found" || identity.refused == "task not found")
    return finish(holder, keep(holder, {}));
  if (!identity.refused.empty()) return finish(holder, core::Error{core::Errc::not_found, identity.refused});
  const std::map<std::string, std::string> login{{"AuthMethod", method}, {"BearerToken", identity.token}};
  consul_.send(
      net::http::Method::post, "/v1/acl/login", core::to_json(login),
      [this, holder, method](const core::Result<core::Bytes>& answer) {
        if (answer.ok()) return on_token(holder, answer);
        on_token(holder, core::within("cannot log in to Consul with auth method " + core::quoted(method),
                                      answer.error()));
      },
      "");
}

void ConsulTokens::on_token(const Holder& holder, const core::Result<core::Bytes>& answer) {
  if (!answer.ok())  // 401: "ACL support disabled"
    return finish(
        holder, says(answer.error(), "with 401") ? core::Result<std::string>(std::string()) : answer.error());
  auto record = core::from_json<Record>(*answer);
  if (!record.ok() || record->secret.empty())
    return finish(holder,
                  core::Error{core::Errc::unavailable, "Consul's login response contains no ACL token"});
  finish(holder, keep(holder, std::move(*record)));
}

core::Result<std::string> ConsulTokens::keep(const Holder& holder, Record record) {
  std::tie(record.alloc, record.task, record.identity) = holder;
  const auto name = core::to_hex(core::digest({record.alloc, record.task, record.identity, record.accessor}));
  records_[name] = record;
  TRY(posix::make_directories(options_.directory, 0700));
  TRY(posix::replace_file(options_.directory, name, core::to_compact_json(record), false));
  return record.secret;
}

// The waiters are answered in the next turn of the loop, since the servers may have answered at once. The
// allocation may have ended.
void ConsulTokens::finish(const Holder& holder, const core::Result<std::string>& token) {
  loop_.defer(lifetime_.guard([this, waiting = waiting_.extract(holder).mapped(), token] {
    for (const auto& done : waiting) done(token);
    if (is_live_) sweep(is_live_);
  }));
}

// The record stays, to be revoked: a server of Consul that lags behind does not know a new token either.
void ConsulTokens::lost(const std::string& token) {
  for (auto& [name, record] : records_)
    if (!token.empty() && record.secret == token) record.lost = true;
}

void ConsulTokens::sweep(std::function<bool(const core::AllocId&)> is_live) {
  is_live_ = std::move(is_live);
  for (const auto& [name, record] : records_)
    if (!is_live_(core::AllocId{record.alloc}) && revoking_.insert(name).second) revoke(name);
}

void ConsulTokens::revoke(const std::string& name) {
  const auto& record = records_.at(name);
  const net::uv::Done<core::Bytes> answered =
      lifetime_.guard([this, name, accessor = record.accessor](const core::Result<core::Bytes>& answer) {
        if (!answer.ok() && answer.error().code != core::Errc::not_found &&
            !says(answer.error(), "Cannot find token") && !discovery::is_unknown_token(answer.error())) {
          LOG(log_, warn, "cannot delete the Consul token of an allocation; retrying",
              {"accessor_id", accessor}, {"error", answer.error()});
          return again_.arm(loop_.now() + kRevokeAgain);
        }
        records_.erase(name);
        revoking_.erase(name);
        (void)paths::remove_tree(options_.directory + "/" + name);
      });
  if (record.secret.empty())
    loop_.defer([answered] { answered(core::Result<core::Bytes>(core::Bytes())); });
  else if (record.identity.empty())
    consul_.send(net::http::Method::delete_, "/v1/acl/token/" + net::http::percent_encode(record.accessor),
                 {}, answered);
  else
    consul_.send(net::http::Method::post, "/v1/acl/logout", {}, answered, record.secret);
}

}  // namespace agent::client::services
