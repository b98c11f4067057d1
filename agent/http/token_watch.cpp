// SPDX-License-Identifier: MPL-2.0
#include "agent/http/token_watch.h"

#include <utility>

#include "agent/http/streams.h"

namespace agent::http {

Entitled having(Right right, std::string where) {
  return [right, where = std::move(where)](const Asker& asker) { return may(asker, right, where); };
}

std::unique_ptr<TokenWatch> TokenWatch::start(const Api& api, Asker asker, Entitled entitled,
                                              std::function<void()> on_lost) {
  if (asker.identity == nullptr) return nullptr;
  return std::unique_ptr<TokenWatch>(
      new TokenWatch(api, std::move(asker), std::move(entitled), std::move(on_lost)));
}

TokenWatch::TokenWatch(const Api& api, Asker asker, Entitled entitled, std::function<void()> on_lost)
    : api_(api),
      asker_(std::move(asker)),
      entitled_(std::move(entitled)),
      on_lost_(std::move(on_lost)),
      again_(api.streams.loop, [this] { look(); }),
      expiry_(api.streams.loop, [this] { lose(); }) {
  const auto& loop = api.streams.loop;
  again_.arm(loop.now() + api.streams.token_interval);
  if (const auto end = asker_.identity->expires.at; end.set()) expiry_.arm(loop.now() + (end - loop.wall()));
}

void TokenWatch::look() {
  api_.gateway.identify(
      asker_.token,
      lifetime_.guard([this](const core::Result<core::acl::IdentityPtr>& who) { on_answer(who); }));
}

void TokenWatch::on_answer(const core::Result<core::acl::IdentityPtr>& who) {
  if (who.ok()) asker_.identity = *who;
  if (who.ok() ? !entitled_(asker_) : who.error().code == core::Errc::denied) return lose();
  again_.arm(api_.streams.loop.now() + api_.streams.token_interval);
}

void TokenWatch::lose() {
  again_.disarm();
  expiry_.disarm();
  lifetime_.renew();
  std::exchange(on_lost_, nullptr)();
}

}  // namespace agent::http
