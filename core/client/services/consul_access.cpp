// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/consul_access.h"

#include "core/base/digests/digest.h"
#include "core/model/job/connect/consul_identity.h"

namespace core::client::services {
namespace {

constexpr Duration kRevokeAgain = 1min;

ConsulAccess::Holder holder_of(const ConsulAccess::Record& record) {
  return {{AllocId{record.alloc}, record.task}, record.identity};
}

}  // namespace

ConsulAccess::ConsulAccess(const Records& stored, bool may_create, Logger logger)
    : may_create_(may_create), log_(std::move(logger)) {
  for (const auto& [name, record] : stored) tokens_[name] = {record, true};
}

ConsulAccess::Output ConsulAccess::step(const Input& input, Now now) {
  now_ = now.at;
  std::visit([this](const auto& in) { on(in); }, input);
  for (const auto& name : revocations_.take_due(now_))
    revocations_.call(name, Revoke{tokens_.at(name).record});
  out_.calls = outbox_.take();
  return std::exchange(out_, {});
}

// ---- logins --------------------------------------------------------------------------------------

// A proxy has the token of its service, which belongs to the group.
void ConsulAccess::on(const Ask& in) {
  if (in.kind == Ask::For::task) return obtain({in.task, std::string(model::kConsulIdentity)}, in);
  obtain({{in.task.alloc, in.kind == Ask::For::proxy ? "" : in.task.task},
          std::string(model::kServiceIdentityPrefix) + in.service},
         in);
}

void ConsulAccess::obtain(const Holder& holder, const Ask& ask) {
  for (const auto& [name, token] : tokens_)
    if (token.usable && holder_of(token.record) == holder) return answer(holder, ask, token.record.secret);
  auto& login = logins_[holder];
  login.waiting.push_back(ask);
  if (login.waiting.size() > 1) return;
  if (!holder.identity.empty()) return login_calls_.call(holder, Sign{holder});
  login.stage = Login::Stage::asking_consul;
  login_calls_.call(holder, Create{ask.task, ask.service});
}

void ConsulAccess::answer(const Holder& holder, const Ask& ask, const Result<std::string>& token) {
  const bool proxy_login = ask.kind == Ask::For::proxy && !holder.identity.empty();
  if (proxy_login && token.ok() && token->empty() && may_create_) return obtain({ask.task, ""}, ask);
  // The code must not be Errc::denied, after which the proxy would start without a token.
  out_.tokens.emplace_back(ask.ticket,
                           proxy_login && !token.ok()
                               ? Result<std::string>(Error{Errc::unavailable, token.error().detail})
                               : token);
}

void ConsulAccess::on(const Replied& in) {
  if (const auto holder = login_calls_.take_caller(in.call)) return on_login(*holder, in);
  if (const auto name = revocations_.take_caller(in.call)) on_revoked(*name, in);
}

void ConsulAccess::on_login(const Holder& holder, const Replied& reply) {
  if (!reply.result.ok()) return finish(holder, reply.result.error());
  auto& login = logins_.at(holder);
  switch (login.stage) {
    case Login::Stage::signing: {
      // A missing identity is recorded too, so that the node needs no server after a restart.
      const auto jwt = reply.as<std::string>().value();
      if (jwt.empty()) return store(holder, {});
      login.stage = Login::Stage::asking_consul;
      return login_calls_.call(holder, LogIn{holder, jwt});
    }
    case Login::Stage::asking_consul: {
      auto record = reply.as<Record>().value();
      return record.secret.empty() ? finish(holder, std::string()) : store(holder, std::move(record));
    }
    case Login::Stage::storing: {
      auto& token = tokens_.at(login.name);
      token.usable = true;
      return finish(holder, token.record.secret);
    }
  }
}

// A token that cannot be stored is kept all the same, to be revoked.
void ConsulAccess::store(const Holder& holder, Record record) {
  record.alloc = holder.task.alloc.text;
  record.task = holder.task.task;
  record.identity = holder.identity;
  auto& login = logins_.at(holder);
  login.stage = Login::Stage::storing;
  login.name = to_hex(digest({record.alloc, record.task, record.identity, record.accessor}));
  tokens_[login.name] = {record};
  login_calls_.call(holder, Store{login.name, std::move(record)});
}

// The allocation may have ended meanwhile.
void ConsulAccess::finish(const Holder& holder, const Result<std::string>& token) {
  const auto login = logins_.extract(holder);
  for (const auto& ask : login.mapped().waiting) answer(holder, ask, token);
  sweep();
}

// The record stays, to be revoked: a server of Consul that lags behind does not know a new token either.
void ConsulAccess::on(const Lost& in) {
  for (auto& [name, token] : tokens_)
    if (!in.token.empty() && token.record.secret == in.token) token.usable = false;
}

// ---- revocations ---------------------------------------------------------------------------------

void ConsulAccess::on(const Sweep& in) {
  is_live_ = in.is_live;
  sweep();
}

void ConsulAccess::sweep() {
  if (!is_live_) return;
  for (auto it = tokens_.begin(); it != tokens_.end();) {
    auto& [name, token] = *it++;
    if (is_live_(AllocId{token.record.alloc}) || revocations_.pending(name) ||
        logins_.contains(holder_of(token.record)))
      continue;
    token.usable = false;
    if (token.record.secret.empty())
      tokens_.erase(out_.erased.emplace_back(name));
    else
      revocations_.call(name, Revoke{token.record});
  }
}

void ConsulAccess::on_revoked(const std::string& name, const Replied& reply) {
  if (reply.result.ok()) {
    tokens_.erase(name);
    return out_.erased.push_back(name);
  }
  LOG(log_, warn, "cannot delete the Consul token of an allocation; retrying",
      {"accessor_id", tokens_.at(name).record.accessor}, {"error", reply.result.error()});
  revocations_.until(name, now_ + kRevokeAgain);
}

}  // namespace core::client::services
